/**
 * The Fetch API: sessions, long polling, and reading batches within the limits of a request.
 *
 * <p>Read {@link io.braid.broker.fetch.FetchRound} first: it follows one request from arrival to response. A session
 * belongs to its connection, and the connection's event loop owns it. Shards notify it of new data through
 * {@link io.braid.broker.shard.replica.FetchInterest}.
 */
package io.braid.broker.fetch;
