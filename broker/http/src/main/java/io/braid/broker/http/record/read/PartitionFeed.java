package io.braid.broker.http.record.read;

import io.braid.broker.http.api.Client;
import io.braid.broker.http.record.format.RecordDecoder;
import io.braid.broker.http.record.format.StoredRecord;
import io.braid.broker.reader.Fetched;
import io.braid.broker.reader.Page;
import io.braid.broker.reader.Subscription;
import io.braid.protocol.cursor.Position;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.apache.kafka.common.record.internal.Record;

/** Encodes the pages of a subscription to the shared reader. Owned by the connection's event loop, except while it encodes a large page. */
public final class PartitionFeed implements EventFeed {
    /** The estimated size of an event without its record, and of each partition in its id. */
    private static final int EVENT_BYTES = 128;

    private static final int POSITION_BYTES = 14;

    private final Client client;
    private final RecordQuery query;
    private final RecordDecoder decoder;
    private final String format;

    private final Function<Map<Integer, Position>, Subscription> subscribe;
    private Subscription subscription; // null until the stream has started
    private Map<Integer, Position> start; // null afterward
    private Set<ScanWarning> unsent;
    /** The sum of the offsets, epochs and erasure mark that the client knows. A map would be most of an idle stream's memory. */
    private long sentSum;

    /** @param format equal for the streams that encode the same records as the same events */
    public PartitionFeed(
            Client client,
            RecordQuery query,
            RecordDecoder decoder,
            String format,
            Function<Map<Integer, Position>, Subscription> subscribe,
            Map<Integer, Position> start,
            Set<ScanWarning> warnings) {
        this.client = client;
        this.query = query;
        this.decoder = decoder;
        this.format = format;

        this.subscribe = subscribe;
        this.start = start;
        this.unsent = warnings;
        this.sentSum = sum(start);
    }

    @Override
    public void addPosition(EventChunk chunk) {
        unsent.forEach(chunk::addWarning); // A client that reconnects with the position would not get them.
        unsent = Set.of();
        Map<Integer, Long> offsets = offsetsOf(start);
        chunk.addPosition(query.epochs().offsetsText(offsets) + query.epochs().text(start), offsets);
    }

    private static Map<Integer, Long> offsetsOf(Map<Integer, Position> positions) {
        Map<Integer, Long> offsets = new TreeMap<>();
        positions.forEach((partition, position) -> offsets.put(partition, position.offset()));
        return offsets;
    }

    @Override
    public CompletableFuture<EventChunk> next(LongConsumer charge) {
        if (!unsent.isEmpty()) {
            EventChunk chunk = new EventChunk(query);
            chunk.addWarnings(
                    query.epochs().offsetsText(offsetsOf(start))
                            + query.epochs().text(start),
                    unsent);
            unsent = Set.of();
            return CompletableFuture.completedFuture(chunk);
        }
        if (subscription == null) {
            subscription = subscribe.apply(start);
            start = null;
        }
        return subscription
                .next(HEARTBEAT_MS)
                .thenCompose(page ->
                        page.isPresent() ? onPage(page.get(), charge) : CompletableFuture.completedFuture(progress()));
    }

    /** Reports the records of other keys as read, so that a reconnecting client need not search them. */
    private EventChunk progress() {
        EventChunk chunk = new EventChunk(query);
        Map<Integer, Position> positions = subscription.positions();
        if (sum(positions) != sentSum) {
            sentSum = sum(positions);
            Map<Integer, Long> offsets = offsetsOf(positions);
            chunk.addPosition(
                    query.epochs().offsetsText(offsets) + query.epochs().text(positions), offsets);
        }
        return chunk;
    }

    private CompletableFuture<EventChunk> onPage(Page page, LongConsumer charge) {
        Map<Integer, Position> positions = subscription.positions();
        long bytes =
                page.sizeInBytes() + (long) page.records().size() * (EVENT_BYTES + POSITION_BYTES * positions.size());
        boolean plain = bytes <= FETCH_BYTES && !decoder.decodesAny(page.records());
        Supplier<EventChunk> encoding = () -> {
            if (!plain || positions.size() > 1 || page.overtakenAtStart()) {
                return encode(page, positions, plain);
            }
            positions.put(page.partition(), page.nextPosition());
            EventChunk chunk = new EventChunk(query);
            chunk.addEvents(page.encoded(
                    query.erasures().appendTo(format),
                    same -> encode(same, positions, true).toByteArray()));
            return chunk;
        };
        // The charge covers the page and then its events, which escaping can double.
        CompletableFuture<EventChunk> encoded = plain && bytes <= KeySource.SMALL_BYTES
                ? CompletableFuture.completedFuture(encoding.get())
                : CompletableFuture.runAsync(
                                () -> charge.accept(Math.max(page.heapBytes(), Math.min(2 * bytes, Fetched.MAX_BYTES))),
                                Runnable::run)
                        .thenCompose(charged -> client.offLoop(
                                () -> decoder.prepare(page.records()).thenApply(ready -> encoding.get())))
                        .whenCompleteAsync((chunk, failure) -> {}, client.eventLoop());
        return encoded.thenApply(chunk -> {
                    charge.accept(chunk.size());
                    sentSum = sum(positions);
                    return chunk;
                })
                .whenComplete((chunk, failure) -> {
                    long next = positions.get(page.partition()).offset();
                    if (failure == null) {
                        client.onRead(() -> subscription.takeFilteredBytes()
                                + page.sizeInBytes()
                                - page.startingAt(next).sizeInBytes());
                    }
                    if (failure != null || next < page.next()) {
                        subscription.putBack(failure == null ? page.startingAt(next) : page);
                    }
                });
    }

    /** Encodes all of a page, or else as much as fits a chunk, and advances the positions. */
    private EventChunk encode(Page page, Map<Integer, Position> positions, boolean all) {
        EventChunk chunk = new EventChunk(query);
        positions.put(page.partition(), page.nextPosition());
        Map<Integer, Long> offsets = offsetsOf(positions);
        addEvents(chunk, page, offsets, query.epochs().text(positions), all);
        positions.put(page.partition(), page.positionAt(offsets.get(page.partition())));
        return chunk;
    }

    private void addEvents(EventChunk chunk, Page page, Map<Integer, Long> positions, String epochs, boolean all) {
        int partition = page.partition();
        positions.put(partition, page.from());
        boolean overtaken =
                page.overtaken() || (page.overtakenAtStart() && query.start().resumes());
        if (overtaken || page.truncated()) {
            chunk.addWarnings(
                    query.epochs().offsetsText(positions) + epochs,
                    Set.of(overtaken ? ScanWarning.RECORDS_DELETED : ScanWarning.LOG_TRUNCATED));
        }
        if (page.passesLoss()) {
            chunk.addWarnings(query.epochs().offsetsText(positions) + epochs, Set.of(ScanWarning.RECORDS_LOST));
        }
        EventChunk.Ids ids = chunk.ids(
                Positions.Template.of(positions, partition, query.epochs().packs(positions)), epochs);
        for (Record record : page.records()) {
            if (query.filter().matches(partition, record, decoder)) {
                chunk.addRecord(
                        ids,
                        StoredRecord.of(partition, record, query.maxValue(), decoder)
                                .orPlaceholder());
            }
            if (!all && !(chunk.hasRoom() && decoder.hasTime())) {
                positions.put(partition, record.offset() + 1);
                return;
            }
        }
        for (Page.Oversized batch : page.oversized()) {
            chunk.addRecord(ids, StoredRecord.large(partition, batch.offset(), batch.timestampMs(), batch.sizeBytes()));
        }
        positions.put(partition, page.next());
        if (chunk.size() == 0) {
            chunk.addPosition(
                    query.epochs().offsetsText(positions) + epochs, positions); // the filter matched no record
        }
    }

    private long sum(Map<Integer, Position> positions) {
        long sum = query.erasures().mark();
        for (Position position : positions.values()) {
            sum += position.offset() + position.epoch();
        }
        return sum;
    }

    @Override
    public void close() {
        if (subscription != null) {
            subscription.close();
        }
    }
}
