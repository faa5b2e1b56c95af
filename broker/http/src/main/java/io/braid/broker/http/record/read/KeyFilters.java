package io.braid.broker.http.record.read;

import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.record.format.RecordDecoder;
import io.braid.broker.http.record.format.RecordDisplay;
import io.braid.broker.http.record.format.ValueFormat;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.limit.ConcurrencyLimiter;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/**
 * Serves a key filter from the index where that finds the same records as a scan. A filter also matches decoded keys, but
 * the index has only their bytes. Each method returns empty if the caller must scan. Immutable.
 */
public record KeyFilters(Call call, Cluster cluster, RecordSource source, RecordQuery query, RecordDecoder decoder) {
    /**
     * Returns a page from the index, or empty if the query needs a scan.
     *
     * @param readings limits the reads that are not small
     */
    public CompletableFuture<Optional<Response>> page(ConcurrencyLimiter readings) {
        if (!usesIndex()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return KeyFilterScan.open(new KeySource(call), source, query, decoder, false)
                .thenCompose(scan -> new KeyFilterReading(call, scan, query).read(readings))
                .thenApply(Optional::of)
                .exceptionally(KeyFilters::scanInstead);
    }

    public CompletableFuture<Optional<EventFeed>> feed(EventFeed.ByOffset live) {
        if (!usesIndex()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return KeyFilterScan.open(new KeySource(call), source, query, decoder, true)
                .thenCompose(scan -> scan.requireIndex()
                        .thenApply(ready -> Optional.<EventFeed>of(new KeyFeed(scan, call.client(), query, live))))
                .exceptionally(KeyFilters::scanInstead);
    }

    /** Returns the bytes of every matching key that names no schema, unless the filter matches several. */
    public Optional<byte[]> storedKey() {
        return query.filter().exactKey().filter(key -> decoder.display().showsStoredKeys());
    }

    /** Returns the partition that has all matching records, if the topic guarantees one and the start is valid there. */
    public OptionalInt home() {
        KeyPlacement placement = source.topic().keyPlacement();
        return storedKey().isPresent()
                        && !mayBeEncoded()
                        && placement.partitionCount() > 1
                        && placement.isHomeComplete()
                        && !query.inPartition(0).scans()
                ? OptionalInt.of(placement.home(storedKey().get()))
                : OptionalInt.empty();
    }

    public boolean usesIndex() {
        boolean start = switch (query.start().kind()) {
            case EARLIEST, TIME -> true;
            case OFFSET, POSITIONS, LAST -> !query.scans();
            case KEY_CURSOR -> !query.start().fromSource();
            case LATEST, CURSOR -> false;
        };
        return start
                && query.filter().exactKey().isPresent()
                && decoder.display().keys() == RecordDisplay.KeyFormat.TEXT
                && cluster.hasKeyIndex(source.topic())
                && !mayBeEncoded();
    }

    /** Returns whether the filter could match a key that has a schema, or Kafka Connect's envelope. */
    private boolean mayBeEncoded() {
        return decoder.mayDecodeTo(query.filter().exactKey().orElseThrow())
                || (decoder.display().payloads()
                        && ValueFormat.JSON.isJson(call.query().text("key", "")));
    }

    private static <T> Optional<T> scanInstead(Throwable failure) {
        if (KeySource.needsScan(failure)) {
            return Optional.empty();
        }
        throw HttpError.unwrap(failure);
    }
}
