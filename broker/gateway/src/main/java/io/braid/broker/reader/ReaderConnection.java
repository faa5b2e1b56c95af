package io.braid.broker.reader;

import io.braid.broker.access.Caller;
import io.braid.broker.data.DataService;
import io.braid.broker.data.Sender;
import io.braid.broker.gateway.InternalRequests;
import io.braid.broker.operations.RequestSender;
import io.braid.protocol.cursor.Position;
import io.braid.protocol.fetch.CorruptionTag;
import io.braid.protocol.limit.ConcurrencyLimiter;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.RequestHandler;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends and decodes a user's fetches. Owned by its event loop, where its futures complete. */
final class ReaderConnection implements RequestSender {
    private static final Logger LOG = LoggerFactory.getLogger(ReaderConnection.class);
    /** Exceeds the time for which a leader waits for records or for a download. */
    private static final long TIMEOUT_MS = 8_000;
    /** The factor by which decoded records may exceed the size limit of their fetch. */
    private static final int EXPANSION = 4;

    /** @param page null after an error */
    record Result(PartitionId id, Errors error, Page page, Optional<String> corruption) {
        Result(PartitionId id, Errors error, Page page) {
            this(id, error, page, Optional.empty());
        }
    }

    private record Part(PartitionId id, Position from, PartitionData data) {
        /** Returns the reader to the first offset at which the log differs from the one that it has read. */
        Page rewind() {
            Position common = new Position(data.divergingEpoch().endOffset(), from.epoch());
            return Page.empty(id.partition(), from.offset(), common, data.logStartOffset(), data.lastStableOffset());
        }
    }

    private final ReaderServices services;
    private final ConcurrencyLimiter decodings;
    private final Sender sender;
    private ConnectionState state; // null without a fetch session
    private int throttleMs;

    ReaderConnection(ReaderServices services, ConcurrencyLimiter decodings, Caller caller, EventExecutor loop) {
        this.decodings = decodings;
        this.services = services;
        this.sender = new Sender(caller, loop, pauseMs -> throttleMs = pauseMs, () -> false);
    }

    static FetchPartition entry(PartitionId id, Position from, int maxBytes) {
        return new FetchPartition()
                .setPartition(id.partition())
                .setFetchOffset(from.offset())
                .setLastFetchedEpoch(from.epoch())
                .setPartitionMaxBytes(maxBytes);
    }

    /** Fetches records from their leaders. The caller must pass them to {@link #decode}. */
    CompletableFuture<FetchResponseData> fetch(FetchRequestData request) {
        return timed(services.data().fetch(sender, committed(request)));
    }

    /** Like {@link #fetch}, in a fetch session with one broker. */
    CompletableFuture<FetchResponseData> fetchInSession(FetchRequestData request, int broker) {
        state = state == null ? services.requests().connect(sender) : state;
        RequestHandler leader = context -> services.gateway().forward(context, broker);
        return timed(services.requests()
                .send(leader, state, sender.caller(), committed(request), DataService.FETCH_VERSION)
                .thenApply(reply -> (FetchResponseData) bodyOf(reply)));
    }

    @Override
    public CompletableFuture<ApiMessage> exchange(ApiMessage request, int version) {
        return timed(services.requests().send(sender, request, version, 0).thenApply(this::bodyOf));
    }

    private static FetchRequestData committed(FetchRequestData request) {
        return request.setIsolationLevel(IsolationLevel.READ_COMMITTED.id());
    }

    private ApiMessage bodyOf(InternalRequests.Reply reply) {
        throttleMs = reply.throttleMs();
        return reply.body();
    }

    /** Fails with a retriable error if a response is late or lost. */
    private <T> CompletableFuture<T> timed(CompletableFuture<T> sent) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Future<?> timer = sender.loop()
                .schedule(
                        () -> result.completeExceptionally(Errors.REQUEST_TIMED_OUT.exception()),
                        TIMEOUT_MS,
                        TimeUnit.MILLISECONDS);
        var unused = sent.whenComplete((response, failure) -> {
            timer.cancel(false);
            if (failure != null) {
                result.completeExceptionally(new NetworkException(failure));
            } else if (!result.complete(response) && response instanceof FetchResponseData fetched) {
                Fetched.release(fetched);
            }
        });
        return result;
    }

    /**
     * Decodes and releases a response, on the event loop if that is cheap. Omits the partitions that exceed the memory limit.
     *
     * @param positions returns the position at which a partition was fetched, or null to omit it
     */
    CompletableFuture<List<Result>> decode(
            FetchResponseData response, Function<PartitionId, Position> positions, int maxBytes) {
        List<Part> parts = new ArrayList<>();
        response.responses()
                .forEach(topic -> topic.partitions().forEach(data -> {
                    PartitionId id = new PartitionId(topic.topicId(), data.partitionIndex());
                    Position from = positions.apply(id);
                    if (from != null) {
                        parts.add(new Part(id, from, data));
                    }
                }));
        Supplier<List<Result>> decoding = () -> {
            try {
                return decode(parts, (int) Math.min(Fetched.MAX_BYTES, (long) EXPANSION * maxBytes));
            } finally {
                Fetched.release(response);
            }
        };
        return Fetched.isCheap(response) ? CompletableFuture.completedFuture(decoding.get()) : inTurn(decoding);
    }

    /** Decodes on a worker. The turn lasts until the readers have charged or dropped the pages, which may take them one more task of the loop. */
    private CompletableFuture<List<Result>> inTurn(Supplier<List<Result>> decoding) {
        CompletableFuture<List<Result>> results = new CompletableFuture<>();
        var unused = decodings.submit(
                sender.caller().principal(),
                () -> CompletableFuture.completedFuture(decoding)
                        .thenApplyAsync(Supplier::get, services.workers())
                        .handleAsync(
                                (all, failure) -> failure == null
                                        ? results.complete(all)
                                        : results.completeExceptionally(failure),
                                sender.loop())
                        .thenRunAsync(() -> {}, sender.loop()));
        return results;
    }

    private static List<Result> decode(List<Part> parts, int maxBytes) {
        int withRecords = (int)
                parts.stream().filter(part -> Fetched.sizeOf(part.data()) > 0).count();
        List<Result> results = new ArrayList<>(parts.size());
        long left = 2L * Fetched.MAX_BYTES;
        for (Part part : parts) {
            Errors error = Errors.forCode(part.data().errorCode());
            if (error != Errors.NONE) {
                results.add(new Result(part.id(), error, null, CorruptionTag.in(part.data())));
            } else if (part.data().divergingEpoch().endOffset() >= 0) {
                results.add(new Result(part.id(), error, part.rewind()));
            } else if (part.data().lastStableOffset() >= 0 && left > 0) { // a gateway reports -1 without a leader
                try {
                    Page page = Page.decode(Fetched.of(part.data()), part.from(), maxBytes / Math.max(1, withRecords));
                    left -= page.next() > page.from() ? page.heapBytes() : 0;
                    results.add(new Result(part.id(), error, page));
                } catch (RuntimeException e) { // must not affect the readers of other partitions
                    LOG.error(
                            "event=follow_failed topic={} partition={}",
                            part.id().topicId(),
                            part.id().partition(),
                            e);
                    results.add(new Result(part.id(), Errors.UNKNOWN_SERVER_ERROR, null));
                }
            }
        }
        return results;
    }

    /** Makes the waiting fetch respond immediately. */
    void endWait(int broker) {
        services.gateway().endFetchWait(state, broker);
    }

    /** Returns the pause that a quota requires after the latest response. */
    int throttleMs() {
        return throttleMs;
    }

    /** Ends the fetch session. */
    void close() {
        if (state != null) {
            state.markClosed();
        }
    }
}
