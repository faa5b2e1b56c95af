/**
 * Records over HTTP. {@link io.braid.broker.http.record.RecordRoutes} first.
 *
 * <p>{@link io.braid.broker.http.record.RecordQuery} says what is wanted, {@link io.braid.broker.http.record.RecordSource} fetches it as a consumer does,
 * {@link io.braid.broker.http.record.RecordMerge} puts the partitions in the order of time, and {@link io.braid.broker.http.record.RecordJson} writes it down.
 * All but the source decide from what they are given.
 */
package io.braid.broker.http.record;
