/** Pools, shards, and the shard of each partition. Immutable. */
package io.braid.image.placement;
