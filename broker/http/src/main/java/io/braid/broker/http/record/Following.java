package io.braid.broker.http.record;

import io.braid.broker.http.Answer;
import io.braid.broker.http.EventStream;
import io.braid.broker.http.api.Refusal;
import io.braid.broker.http.api.SharedCapacity.Lease;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends records as events while they come. The id of an event says how far its reader is in all partitions, so that it can go on at any node, after the
 * last event that it has seen: without a gap, and without one twice. Used by one thread at a time.
 */
final class Following {
    private static final Logger LOG = LoggerFactory.getLogger(Following.class);

    /** A sign of life follows, which shows whether the client is still there. */
    private static final int MAX_WAIT_MS = 10_000;

    private static final int FETCH_BYTES = 256 << 10;
    /** Of events that wait to be sent. */
    private static final int MAX_PIECE_BYTES = 256 << 10;

    private static final long RETRY_MS = 300;

    private final RecordSource source;
    private final Lease memory;
    private final RecordQuery query;
    private final EventStream stream;
    private final BooleanSupplier outdated;
    private final Map<Integer, Long> positions;
    private boolean outOfRange;
    private int rounds;

    private Following(
            RecordSource source,
            Lease memory,
            RecordQuery query,
            EventStream stream,
            BooleanSupplier outdated,
            Map<Integer, Long> positions) {
        this.source = source;
        this.memory = memory;
        this.query = query;
        this.stream = stream;
        this.outdated = outdated;
        this.positions = new TreeMap<>(positions);
    }

    /**
     * The answer that begins to follow, once it is known from where.
     *
     * @param outdated whether the topic was deleted or has new partitions; the stream then ends, and the client has to reconnect
     * @param authorized whether the client may still read the topic; an ACL can be deleted while a fetch waits for records
     */
    static CompletableFuture<Answer> begin(
            RecordSource source,
            Lease memory,
            RecordQuery query,
            BooleanSupplier outdated,
            BooleanSupplier authorized) {
        return source.offsets(query.partitions(), RecordSource.EARLIEST)
                .thenCompose(starts -> source.offsets(query.partitions(), RecordSource.LATEST)
                        .thenCompose(ends -> RecordReading.positions(source, query, starts, ends)))
                .thenApply(from -> Answer.events(stream -> {
                    stream.sendOnlyWhile(authorized);
                    new Following(source, memory, query, stream, outdated, from).start();
                }));
    }

    private void start() {
        ByteArrayOutputStream first = new ByteArrayOutputStream();
        text(first, "retry: 1000\n");
        position(first);
        send(first);
    }

    private void send(ByteArrayOutputStream piece) {
        var unused = stream.send(piece.toByteArray()).thenRun(() -> {
            memory.resize(0);
            int pauseMs = source.takePauseMs();
            if (pauseMs == 0) {
                next();
            } else {
                later(pauseMs);
            }
        });
    }

    private void next() {
        if (stream.closed()) {
            return;
        }
        if (outdated.getAsBoolean()) {
            stream.end();
            return;
        }
        CompletableFuture<Void> ready = outOfRange ? withinWhatThereIs() : CompletableFuture.completedFuture(null);
        var unused = ready.thenCompose(done -> source.fetch(positions, FETCH_BYTES, MAX_WAIT_MS))
                .thenApply(this::takeWithinBudget)
                .whenComplete((piece, failure) -> {
                    if (failure == null) {
                        send(piece);
                    } else {
                        onFailure(failure instanceof CompletionException ? failure.getCause() : failure);
                    }
                });
    }

    /** Leaders change and nodes restart: what may pass is tried again, for as long as the reader stays. */
    private void onFailure(Throwable cause) {
        if (cause instanceof Refusal refusal && refusal.mayPass()) {
            later(RETRY_MS);
            return;
        }
        if (!(cause instanceof Refusal
                || cause instanceof RejectedExecutionException)) { // the latter when the node stops
            LOG.error("event=follow_failed topic={}", source.topic().name(), cause);
        }
        stream.end(); // whoever comes again is told why
    }

    private void later(long ms) {
        CompletableFuture.delayedExecutor(ms, TimeUnit.MILLISECONDS).execute(this::next);
    }

    // ---- events

    /** Counts a piece until it is sent. If the budget is used up, drops the piece, so that its records are fetched again later. */
    private ByteArrayOutputStream takeWithinBudget(List<Fetched> all) {
        Map<Integer, Long> before = Map.copyOf(positions);
        ByteArrayOutputStream piece = take(all);
        try {
            memory.resize(piece.size());
        } catch (Refusal e) {
            positions.putAll(before);
            throw e;
        }
        return piece;
    }

    private ByteArrayOutputStream take(List<Fetched> all) {
        ByteArrayOutputStream piece = new ByteArrayOutputStream();
        Errors problem = Errors.NONE;
        boolean moved = false;
        List<Fetched> inTurn = new ArrayList<>(all);
        Collections.rotate(inTurn, rounds++); // or the first partitions would leave no room for the others
        for (Fetched fetched : inTurn) {
            if (fetched.error() == Errors.OFFSET_OUT_OF_RANGE) {
                outOfRange = true;
            } else if (fetched.error() != Errors.NONE) {
                problem = fetched.error();
            } else if (piece.size() < MAX_PIECE_BYTES) {
                int partition = fetched.partition();
                long before = positions.get(partition);
                long next = RecordScan.forEach(
                        fetched,
                        before,
                        record -> {
                            positions.put(partition, record.offset() + 1);
                            if (query.filter().takes(record)) {
                                event(
                                        piece,
                                        RecordReading.stored(partition, record, query.maxValue())
                                                .orPlaceholder());
                            }
                            return piece.size() < MAX_PIECE_BYTES;
                        },
                        (offset, timestampMs, size) -> {
                            positions.put(partition, offset + 1);
                            event(piece, StoredRecord.large(partition, offset, timestampMs, size));
                        });
                positions.put(partition, next);
                moved |= next > before;
            }
        }
        if (piece.size() == 0 && moved) {
            position(piece); // a filter let nothing through
        } else if (piece.size() == 0 && problem != Errors.NONE) { // else it shows again once these are sent
            throw Refusal.of(problem);
        } else if (piece.size() == 0) {
            text(piece, ":\n\n");
        }
        return piece;
    }

    private void event(ByteArrayOutputStream piece, StoredRecord record) {
        text(piece, "id: " + eventId() + "\nevent: record\ndata: ");
        Answer.write(out -> RecordJson.write(out, record, query.format()), piece);
        text(piece, "\n\n");
    }

    /** Tells how far this is when there is nothing else to tell. */
    private void position(ByteArrayOutputStream piece) {
        text(piece, "id: " + eventId() + "\nevent: position\ndata: ");
        Answer.write(out -> Positions.write(out, positions), piece);
        text(piece, "\n\n");
    }

    private String eventId() {
        return query.tag().appendTo(Positions.text(positions));
    }

    private static void text(ByteArrayOutputStream piece, String text) {
        piece.writeBytes(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Retention was faster, or the end of a log was lost: the reader goes on with what there is. */
    private CompletableFuture<Void> withinWhatThereIs() {
        return source.offsets(positions.keySet(), RecordSource.EARLIEST)
                .thenCompose(starts -> source.offsets(positions.keySet(), RecordSource.LATEST)
                        .thenAccept(ends -> {
                            positions.replaceAll((partition, offset) ->
                                    Math.min(Math.max(offset, starts.get(partition)), ends.get(partition)));
                            outOfRange = false;
                        }));
    }
}
