package io.braid.broker.http.record.read;

import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.SharedCapacity.Lease;
import io.braid.broker.http.record.format.IndexedRecord;
import io.braid.broker.http.record.format.RecordDecoder;
import io.braid.protocol.keys.KeyApis;
import io.braid.protocol.keys.KeyList;
import io.braid.protocol.keys.KeyListQuery;
import io.braid.protocol.keys.KeyPage;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.keys.KeyReadException;
import io.braid.protocol.keys.KeyReader;
import io.braid.protocol.keys.KeyRecord;
import io.braid.protocol.keys.KeyResult;
import io.braid.protocol.keys.ReadKeysRequest;
import io.braid.protocol.keys.ReadKeysResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Reads by key for one request. A small read of warm data that this broker leads never leaves the listener's event loop.
 * Thread-safe.
 */
public final class KeySource implements KeyReader.Transport {
    /** The size of the records that a request may read without waiting for a turn. */
    public static final int SMALL_BYTES = 32 << 10;

    /** The size of a page that the event loop formats, in less than a millisecond. */
    private static final int MAX_BYTES_ON_LOOP = 256 << 10;

    /** The error code for a topic whose index is incomplete. */
    private static final String BUILDING = "KEY_INDEX_BUILDING";

    private static final long TIMEOUT_MS = TimeUnit.NANOSECONDS.toMillis(RecordReading.MAX_NS);

    /** This broker reads the shards that it leads, and names the leaders of the others. */
    private static final List<Integer> THIS_BROKER = List.of(KeyApis.ANY_BROKER);

    private final Client client;
    private final Lease memory;

    /** The page of one key, with records whose schemas are loaded. */
    public record Found(KeyPage page, List<IndexedRecord> records) {
        /** Returns the position of a reader who has consumed only the first records of the page. */
        public Map<Integer, Long> positionAfter(int count, boolean backward) {
            Map<Integer, Long> position = new TreeMap<>(page.next().offsets());
            for (int i = records.size() - 1; i >= count; i--) {
                position.put(records.get(i).partition(), records.get(i).offset() + (backward ? 1 : 0));
            }
            return position;
        }
    }

    public KeySource(Call call) {
        this.client = call.client();
        this.memory = call.memory();
    }

    /** Returns whether a scan may succeed where a read has failed: without a complete index, or beyond a limit of the index. */
    static boolean needsScan(Throwable failure) {
        return Errors.maybeUnwrapException(failure) instanceof HttpError error
                && (error.code().equals(BUILDING) || !error.isRetriable());
    }

    /** Rethrows any failure but an exceeded quota, after which the client still gets the records that it was charged for. */
    public static void requireOverQuota(Throwable failure) {
        HttpError error = HttpError.unwrap(failure);
        if (!error.code().equals(Errors.THROTTLING_QUOTA_EXCEEDED.name())) {
            throw error;
        }
    }

    /** Completes on the event loop, and fails with an {@link HttpError}. */
    public CompletableFuture<KeyResult> read(KeyQuery query) {
        return start(() -> KeyReader.read(query, this, TIMEOUT_MS, false));
    }

    private <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> read) {
        CompletableFuture<T> result = client.onLoop(read);
        return result.isDone() && !result.isCompletedExceptionally()
                ? result
                : result.exceptionally(failure -> {
                    throw errorOf(failure);
                });
    }

    /** Reads records for a response. Completes on an HTTP thread, unless they are few and need no decoding. */
    public CompletableFuture<List<Found>> load(KeyQuery query, RecordDecoder decoder) {
        int maxBytesOnLoop = query.maxBytes() <= SMALL_BYTES ? SMALL_BYTES : -1;
        boolean hasTurn = query.maxBytes() > EventFeed.FETCH_BYTES;
        return read(query).thenCompose(result -> prepare(query, result, decoder, maxBytesOnLoop, hasTurn));
    }

    /**
     * Reads up to a page, and builds a response from it. The first {@link #SMALL_BYTES} need no turn. If more records
     * follow, the read waits for a turn, continues after them, and keeps the turn until the response is built.
     */
    public <T> CompletableFuture<T> loadPage(
            KeyQuery query, RecordDecoder decoder, Turns turns, Function<List<Found>, T> respond) {
        SmallFirst transport = new SmallFirst(turns);
        KeyQuery page = query.withLimits(query.maxRecords(), HttpLimits.MAX_PAGE_BYTES);
        return start(() -> KeyReader.read(page, transport, TIMEOUT_MS, false))
                .thenCompose(result -> prepare(page, result, decoder, MAX_BYTES_ON_LOOP, transport.turn != null))
                .thenApply(respond)
                .whenComplete((response, failure) -> transport.endTurn());
    }

    /** Like {@link #loadPage}, for a listing. The response also receives the latest record of each key, if the query has content. */
    public <T> CompletableFuture<T> list(
            KeyListQuery query,
            RecordDecoder decoder,
            Turns turns,
            BiFunction<KeyList, List<IndexedRecord>, T> respond) {
        SmallFirst transport = new SmallFirst(turns);
        return start(() -> KeyReader.list(query, transport, TIMEOUT_MS, false))
                .thenCompose(page -> {
                    List<IndexedRecord> latest = new ArrayList<>();
                    if (query.withContent()) {
                        page.keys().forEach(listed -> latest.add(new IndexedRecord(listed.key(), listed.latest())));
                    }
                    return prepare(latest, decoder, MAX_BYTES_ON_LOOP, transport.turn != null)
                            .thenApply(ready -> respond.apply(page, latest));
                })
                .whenComplete((response, failure) -> transport.endTurn());
    }

    /** Limits the reads that are not small. */
    @FunctionalInterface
    public interface Turns {
        /** Runs a task in its turn, which lasts until the task's future completes. */
        CompletableFuture<Void> submit(Supplier<CompletableFuture<Void>> task);
    }

    /** The transport of {@link #loadPage}. Owned by the event loop until the read has ended. */
    private final class SmallFirst implements KeyReader.Transport {
        private final Turns turns;
        private boolean outgrown;

        /** Both are null while the read is small. */
        private CompletableFuture<Void> turn;

        private CompletableFuture<Void> turnEnd;

        SmallFirst(Turns turns) {
            this.turns = turns;
        }

        @Override
        public CompletableFuture<ReadKeysResponse> send(ReadKeysRequest request) {
            if (!outgrown) {
                return KeySource.this
                        .send(request.withMaxBytes(Math.min(request.maxBytes(), SMALL_BYTES)))
                        .thenApply(response -> onSmall(request, response));
            }
            if (turn == null) {
                turn = new CompletableFuture<>();
                turnEnd = new CompletableFuture<>();
                var unused = turns.submit(() -> {
                    turn.complete(null);
                    return turnEnd;
                });
            }
            return turn.thenCompose(granted -> client.onLoop(() -> KeySource.this.send(request)));
        }

        private ReadKeysResponse onSmall(ReadKeysRequest request, ReadKeysResponse response) {
            // A broker that leads nothing of the topic responds without a limit having applied.
            if (response.error() == Errors.NONE && response.leaders().contains(response.broker())) {
                outgrown |= response.results().size() < request.keys().size();
                outgrown |=
                        response.listed().flatMap(ReadKeysResponse.Listed::next).isPresent();
                for (ReadKeysResponse.Result result : response.results()) {
                    outgrown |= result.more() && result.records().size() < request.maxRecords();
                }
            }
            return response;
        }

        void endTurn() {
            if (turnEnd != null) {
                turnEnd.complete(null);
            }
        }

        @Override
        public List<Integer> guessLeaders(List<byte[]> keys) {
            return THIS_BROKER;
        }

        @Override
        public void schedule(long delayMs, Runnable task) {
            KeySource.this.schedule(delayMs, task);
        }

        @Override
        public long nowMs() {
            return KeySource.this.nowMs();
        }
    }

    private CompletableFuture<List<Found>> prepare(
            KeyQuery query, KeyResult result, RecordDecoder decoder, int maxBytesOnLoop, boolean hasTurn) {
        List<Found> pages = new ArrayList<>(result.pages().size());
        List<IndexedRecord> all = new ArrayList<>();
        for (KeyPage page : result.pages()) {
            byte[] key = query.keys().get(pages.size());
            List<IndexedRecord> records = new ArrayList<>(page.records().size());
            for (KeyRecord record : page.records()) {
                records.add(new IndexedRecord(query.header().isEmpty() ? key : record.key(), record));
            }
            pages.add(new Found(page, records));
            all.addAll(records);
        }
        return prepare(all, decoder, maxBytesOnLoop, hasTurn).thenApply(prepared -> pages);
    }

    /** @param hasTurn whether a turn bounds the memory of the records */
    private CompletableFuture<?> prepare(
            List<IndexedRecord> all, RecordDecoder decoder, int maxBytesOnLoop, boolean hasTurn) {
        long bytes = 0;
        for (IndexedRecord record : all) {
            bytes += (long) record.sizeInBytes() + KeyRecord.OVERHEAD_BYTES;
        }
        if (bytes <= maxBytesOnLoop && !decoder.decodesAny(all)) {
            decoder.restartClock();
            return CompletableFuture.completedFuture(null);
        }
        if (!hasTurn) {
            memory.add(bytes); // a first record may exceed the limit
        }
        return client.offLoop(() -> decoder.prepare(all));
    }

    private static HttpError errorOf(Throwable failure) {
        if (!(Errors.maybeUnwrapException(failure) instanceof KeyReadException cause)) {
            return HttpError.unwrap(failure);
        }
        if (cause.isBuilding()) {
            return new HttpError(HttpResponseStatus.SERVICE_UNAVAILABLE, BUILDING, cause.getMessage())
                    .withNumber("percent", cause.buildPercent())
                    .with("retry-after", "1");
        }
        if (cause.error() == KeyReadException.FOREIGN_POSITION) {
            return new HttpError(HttpResponseStatus.GONE, "TOPIC_RECREATED", cause.getMessage());
        }
        return cause.error() == Errors.THROTTLING_QUOTA_EXCEEDED
                ? RecordSource.overQuota()
                : HttpError.of(cause.error(), cause.getMessage());
    }

    @Override
    public List<Integer> guessLeaders(List<byte[]> keys) {
        return THIS_BROKER;
    }

    @Override
    public CompletableFuture<ReadKeysResponse> send(ReadKeysRequest request) {
        if (client.isClosed()) {
            return CompletableFuture.failedFuture(HttpError.of(Errors.REQUEST_TIMED_OUT));
        }
        return client.load(request).exceptionally(failure -> {
            if (Errors.maybeUnwrapException(failure) instanceof ApiException lost) {
                return KeyReader.lost(lost.getMessage());
            }
            throw new CompletionException(failure);
        });
    }

    @Override
    public void schedule(long delayMs, Runnable task) {
        if (delayMs == 0) {
            client.eventLoop().execute(task);
        } else {
            var unused = client.eventLoop().schedule(task, delayMs, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public long nowMs() {
        return client.runtime().monotonicMs();
    }
}
