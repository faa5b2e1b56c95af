/**
 * The REST routes for records. Start with {@link io.braid.broker.http.record.RecordRoutes}.
 *
 * <p>{@link io.braid.broker.http.record.read.RecordQuery} describes a read, {@link io.braid.broker.http.record.read.RecordSource}
 * fetches records as a consumer does, {@link io.braid.broker.http.record.read.RecordMerge} merges the partitions by
 * timestamp, and {@link io.braid.broker.http.record.format.RecordJson} serializes the result. Only the source performs I/O;
 * {@link io.braid.broker.http.record.format.RecordDecoder} waits for schemas that other threads fetch.
 *
 * <p>{@code ReadAhead} keeps the merge of a page for the request that continues it.
 *
 * <p>A read of many partitions scans their shards instead: {@code ScanFetcher} fills the lanes of a {@code ScanProgress}
 * from a {@code ScanSource}, for a page ({@code ScanReading}) or a stream ({@code ScanFeed}).
 *
 * <p>{@code KeyRoutes} reads and appends by key, and {@code KeyFilters} serves key filters from the same index. Both read
 * from a {@code KeySource}.
 */
package io.braid.broker.http.record;
