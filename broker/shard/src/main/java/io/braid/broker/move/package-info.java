/**
 * Moves partitions between shards. The leader of the source copies a partition to the target, and one metadata record
 * switches its location. This package has no threads, clocks or sockets.
 */
package io.braid.broker.move;
