/**
 * Moves partitions between shards. The leader of the source copies a partition to the target, and one metadata record
 * switches its location. This package has no threads, clocks or sockets.
 *
 * <p>Limitations: A move sends queue state in one request. A topic keeps at most 100,000 moved or explicitly assigned
 * partitions. A partition cannot move while 256 of its old copies await deletion. With a
 * view, they stay until retention empties them. Below {@code metadata.version} 15, a cluster can create only about
 * 31,000 pinned shards in its lifetime.
 */
package io.braid.broker.move;
