/**
 * Restore points as an object store holds them: their keys and formats, and how to find and verify them without a cluster.
 *
 * <p>A point refers to archived objects without copying them, and stores each shard's state and unarchived records in
 * compressed parts of 8 MiB. Creating it needs 2 PUTs, a GET and a listing per shard with data, a PUT per further part,
 * and 3 PUTs, a GET and 3 listings for the point. Expiry needs 3 listings and a GET every five minutes and after
 * elections; an expired point adds a listing per shard, 3 more listings, a PUT and 3 deletions. A restore needs a GET
 * per 8 MiB and a PUT per archived object.
 */
package io.braid.broker.archive.point;
