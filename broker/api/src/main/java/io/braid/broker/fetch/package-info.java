/**
 * The Fetch API: sessions, long polling, and reading batches within the limits of a request.
 *
 * <p>Read {@link io.braid.broker.fetch.FetchRound} first: it follows one request from arrival to response. A session
 * belongs to its connection, and the connection's event loop owns it. Shards notify it of new data through
 * {@link io.braid.broker.shard.replica.FetchInterest}.
 *
 * <p>A fetch session with over 1,024 partitions packs those of topics that have at least 64. Each such topic adds 640
 * bytes plus 192 per shard, and each busy partition 256 bytes, for up to 1,024 partitions or a sixteenth of the
 * session. Partitions that were moved are not packed, and neither is a gateway's own copy of a session.
 *
 * <p>If more data is available than fits, the broker responds regardless of min bytes, and starts the next response
 * with the omitted partitions. Replica id -2 reads committed records from any replica, except of views.
 */
package io.braid.broker.fetch;
