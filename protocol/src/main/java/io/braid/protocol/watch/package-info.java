/**
 * The messages of the metadata watch, with which Braid's clients follow topics and shards without polling. Read
 * {@link io.braid.protocol.watch.MetadataWatchRequest} first. A message is owned by the thread that created it.
 *
 * <p>A broker that already watches 2,000,000 topics responds with THROTTLING_QUOTA_EXCEEDED; try another. A broker that
 * is behind the client waits a second for newer metadata. Unlike Metadata, a response can name leaders that still
 * reject writes with a retriable error.
 *
 * <p>A moved partition adds at most two rules, and the topic is sent again when a move completes. The leader epoch of
 * such a partition may exceed that of its shard; brokers accept either as the current leader epoch. Clients with the
 * software name {@code braid-client} apply leader hints to an entire shard, so they receive none for a partition that
 * is moving or has moved.
 *
 * <p>A gateway that advertises ScanFetch also serves the watch. It does not advertise the watch, because released
 * clients would take it for a direct listener. Each response lists the gateway as the only broker, and names the true
 * leaders of the shards.
 */
package io.braid.protocol.watch;
