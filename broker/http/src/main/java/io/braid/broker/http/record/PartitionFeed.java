package io.braid.broker.http.record;

import io.braid.broker.http.api.HttpError;
import io.braid.broker.reader.Fetched;
import io.braid.broker.reader.RecordScan;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.apache.kafka.common.protocol.Errors;

/** Follows a few partitions by their offsets. Used by one thread at a time. */
final class PartitionFeed implements EventFeed {
    private static final int MAX_WAIT_MS = 10_000;

    private final RecordSource source;
    private final RecordQuery query;
    private final RecordDecoder decoder;
    private final Map<Integer, Long> positions;
    private boolean outOfRange;
    private int rounds;
    private Set<ScanWarning> unsent;

    PartitionFeed(
            RecordSource source,
            RecordQuery query,
            RecordDecoder decoder,
            Map<Integer, Long> positions,
            Set<ScanWarning> warnings) {
        this.source = source;
        this.query = query;
        this.decoder = decoder;
        this.positions = new TreeMap<>(positions);
        this.unsent = warnings;
    }

    static CompletableFuture<EventFeed> open(RecordSource source, RecordQuery query, RecordDecoder decoder) {
        return RecordReading.range(source, query.start(), query.partitions())
                .thenApply(range -> new PartitionFeed(
                        source,
                        query,
                        decoder,
                        range.from(),
                        ScanWarning.ofClamping(query.start().positions(), range.from())));
    }

    @Override
    public void addPosition(EventChunk chunk) {
        chunk.addPosition(Positions.text(positions), positions);
    }

    @Override
    public CompletableFuture<EventChunk> next(LongConsumer charge) {
        CompletableFuture<Void> ready = outOfRange ? clamp() : CompletableFuture.completedFuture(null);
        return ready.thenCompose(done -> source.fetch(positions, FETCH_BYTES, unsent.isEmpty() ? MAX_WAIT_MS : 0))
                .thenCompose(all -> decoder.prepare(all, positions, charge))
                .thenApply(all -> encodeWithinBudget(all, charge));
    }

    private CompletableFuture<Void> clamp() {
        Map<Integer, Long> before = Map.copyOf(positions);
        return source.clamp(positions).thenRun(() -> {
            outOfRange = false;
            unsent = ScanWarning.ofClamping(before, positions);
        });
    }

    private EventChunk encodeWithinBudget(List<Fetched> all, LongConsumer charge) {
        Map<Integer, Long> before = Map.copyOf(positions);
        EventChunk chunk = encode(all);
        try {
            charge.accept(chunk.size());
            unsent = Set.of();
        } catch (HttpError e) {
            positions.putAll(before);
            throw e;
        }
        return chunk;
    }

    private EventChunk encode(List<Fetched> all) {
        EventChunk chunk = new EventChunk(query);
        if (!unsent.isEmpty()) {
            chunk.addWarnings(Positions.text(positions), unsent);
        }
        Errors problem = Errors.NONE;
        boolean moved = false;
        List<Fetched> inTurn = new ArrayList<>(all);
        Collections.rotate(inTurn, rounds++); // otherwise the first partitions would starve the others
        for (Fetched fetched : inTurn) {
            if (fetched.error() == Errors.OFFSET_OUT_OF_RANGE) {
                outOfRange = true;
            } else if (fetched.error() != Errors.NONE) {
                problem = fetched.error();
            } else if (chunk.hasRoom()) {
                int partition = fetched.partition();
                long before = positions.get(partition);
                long next = RecordScan.forEach(
                        fetched,
                        before,
                        record -> {
                            positions.put(partition, record.offset() + 1);
                            if (query.filter().matches(record, decoder)) {
                                chunk.addRecord(
                                        Positions.text(positions),
                                        RecordReading.stored(partition, record, query.maxValue(), decoder)
                                                .orPlaceholder());
                            }
                            return chunk.hasRoom() && decoder.hasTime();
                        },
                        (offset, timestampMs, size) -> {
                            positions.put(partition, offset + 1);
                            chunk.addRecord(
                                    Positions.text(positions),
                                    StoredRecord.large(partition, offset, timestampMs, size));
                        });
                positions.put(partition, next);
                moved |= next > before;
            }
        }
        if (chunk.size() == 0 && moved) {
            addPosition(chunk); // the filter matched no record
            // If there are events to send, the next fetch reports the error again.
        } else if (chunk.size() == 0 && problem != Errors.NONE) {
            throw HttpError.of(problem);
        }
        return chunk;
    }
}
