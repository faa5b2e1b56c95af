package io.braid.broker.coordinator;

import io.braid.broker.config.CoordinatorKeys;
import io.braid.image.ClusterImage;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a coordinator on one partition while this broker leads it: loads the core from the log, passes requests to it,
 * appends the resulting records, and responds once they are committed.
 *
 * <p>The records of all requests that arrive while the thread is busy share one batch. After a failed append, the core
 * is discarded and reloaded. Owned by the partition's thread, except where a method says otherwise.
 *
 * @param <C> the core type
 * @param <R> the record type
 * @param <Q> the request type
 */
public final class CoordinatorPartition<C extends CoordinatorCore<R, Q>, R, Q extends CoordinatorRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorPartition.class);
    private static final long RETRY_MS = 500;
    private static final long RETRY_SOON_MS = 50;
    /** The backoff before reloading a log that could not be parsed. */
    private static final long RETRY_FAILED_MS = 30_000;
    /** If a tick is later than this, heartbeats may be waiting unread, so member expiry is postponed this long. */
    private static final long STALL_MS = 1000;

    /** The log is rewritten once the state has shrunk by this much, so that loading need not replay deleted state. */
    private static final long SHRUNK_BYTES = 1 << 20;

    private enum Phase {
        LOADING,
        ACTIVE,
        FAILED,
        /** The stored state does not fit in memory. */
        TOO_LARGE,
        CLOSED
    }

    /**
     * An operation on a core that is neither a request nor a deadline.
     *
     * @param <C> the core type
     * @param <R> the record type
     * @param <Q> the request type
     */
    @FunctionalInterface
    public interface Step<C, R, Q> {
        Decision<R, Q> decide(C core, ClusterImage image, long nowMs);
    }

    /** A batch in flight and the responses that wait for its commit. */
    private static final class InFlightBatch {
        private final List<DeferredResponse<?>> responses = new ArrayList<>();
        private boolean beginsSnapshot;
        private boolean endsSnapshot;
        private int bytes;
    }

    private final String name;
    private final int partition;
    private final CoordinatorLog log;
    private final CoordinatorMemory memory;
    private final Function<MemoryAccount, C> cores;
    private final RecordFormat<R> format;
    private final Supplier<ClusterImage> image;
    private final Executor background;
    private final CoordinatorEvents events;
    private final LogSnapshotter<R> snapshotter;
    private final BatchBuilder<R> batches;
    private final List<DeferredResponse<?>> unflushedResponses = new ArrayList<>();
    private final ArrayDeque<InFlightBatch> inFlight = new ArrayDeque<>();

    private Phase phase = Phase.LOADING;
    // Incremented on every load and unload. Callbacks from an earlier incarnation are ignored.
    private int incarnation;
    private C core;
    private MemoryAccount account;
    private long inFlightBytes;
    // The size of the state, in bytes, when the last load was abandoned.
    private long neededBytes;
    private boolean flushScheduled;
    private long retryMs;
    private long lastTickMs;
    private long quietUntilMs;

    // The time of the next tick; read by the timer thread.
    private volatile long wakeMs = DeadlineHeap.NEVER;
    private volatile boolean tickScheduled;

    /**
     * @param name the topic name, for log messages
     * @param cores creates an empty core
     * @param background runs computations
     */
    public CoordinatorPartition(
            String name,
            int partition,
            CoordinatorLog log,
            CoordinatorMemory memory,
            Function<MemoryAccount, C> cores,
            RecordFormat<R> format,
            Supplier<ClusterImage> image,
            Executor background,
            CoordinatorEvents events) {
        this.name = name;
        this.partition = partition;
        this.log = log;
        this.memory = memory;
        this.account = memory.open();
        this.cores = cores;
        this.format = format;
        this.image = image;
        this.background = background;
        this.events = events;
        this.batches = new BatchBuilder<>(format);
        this.snapshotter = new LogSnapshotter<>();
    }

    // ---- calls from other threads

    /** Starts loading. Call once, from any thread. */
    public void start() {
        log.run(partition, this::load);
    }

    /** Fails all waiting requests after leadership is lost or when the node stops. Callable from any thread. */
    public void close() {
        log.runUnconditionally(partition, nowMs -> unload(Errors.NOT_COORDINATOR, Phase.CLOSED));
    }

    /** Passes a request to the core, or rejects it. Callable from any thread. */
    public void submit(Q request) {
        if (!log.run(partition, nowMs -> handle(request, nowMs))) {
            request.reject(Errors.COORDINATOR_NOT_AVAILABLE);
        }
    }

    /** Runs a step on the core if the state is loaded. Callable from any thread. */
    public void decide(Step<C, R, Q> step) {
        log.run(
                partition,
                nowMs -> guarded(() -> {
                    if (phase == Phase.ACTIVE) {
                        process(step.decide(core, image.get(), nowMs), nowMs);
                    }
                }));
    }

    /** Rewrites the existing records after the record layout has changed. Callable from any thread. */
    public void upgradeLayout() {
        log.run(
                partition,
                nowMs -> guarded(() -> {
                    if (phase == Phase.ACTIVE) {
                        flush(incarnation, nowMs); // the collected records use the old layout
                        rewriteLog(nowMs);
                    }
                }));
    }

    /**
     * Passes the core to {@code query} if it is loaded, or the error to {@code otherwise}. Callable from any thread.
     *
     * @param omitTooLarge whether a partition that does not fit in memory reports NOT_COORDINATOR, which listings
     *     skip
     */
    public void inspect(boolean omitTooLarge, Consumer<C> query, Consumer<Errors> otherwise) {
        boolean submitted = log.run(partition, nowMs -> {
            if (phase == Phase.ACTIVE) {
                query.accept(core);
            } else if (phase == Phase.TOO_LARGE && omitTooLarge) {
                otherwise.accept(Errors.NOT_COORDINATOR);
            } else {
                otherwise.accept(unavailableError());
            }
        });
        if (!submitted) {
            otherwise.accept(Errors.COORDINATOR_NOT_AVAILABLE);
        }
    }

    /** Called by the timer every few milliseconds, from any thread. */
    public void poll(long nowMs) {
        if (wakeMs <= nowMs && !tickScheduled) {
            tickScheduled = true;
            if (!log.run(partition, this::tick)) {
                tickScheduled = false;
            }
        }
    }

    // ---- loading

    private void load(long startMs) {
        if (phase == Phase.CLOSED) {
            return;
        }
        enter(Phase.LOADING);
        wakeMs = DeadlineHeap.NEVER;
        int load = ++incarnation;
        account.close();
        account = memory.open();
        account.beginLoad();
        core = cores.apply(account);
        AtomicBoolean abandoned = new AtomicBoolean();
        log.read(partition, new RecordSink<>(format, new RecordSink.Target<R>() {
            @Override
            public boolean apply(List<R> records, Runnable applied) {
                return !abandoned.get()
                        && log.run(partition, nowMs -> {
                            if (load == incarnation) {
                                guarded(() -> replay(records, nowMs));
                            }
                            abandoned.set(load != incarnation);
                            applied.run();
                        });
            }

            @Override
            public void end(long logStartOffset, long nextOffset, long count, boolean outdated) {
                log.run(partition, nowMs -> {
                    if (load == incarnation && phase == Phase.LOADING) {
                        snapshotter.onLoaded(logStartOffset, nextOffset);
                        loaded(count, startMs, nowMs);
                        if (outdated && format.writesNewest()) {
                            guarded(() -> rewriteLog(nowMs));
                        }
                    }
                });
            }

            @Override
            public void failed(Errors error, String reason) {
                log.run(partition, nowMs -> {
                    if (load == incarnation) {
                        loadFailed(error, reason, nowMs);
                    }
                });
            }
        }));
    }

    private void replay(List<R> records, long nowMs) {
        for (R record : records) {
            core.apply(record);
            if (account.exceedsCeiling()) {
                abandonLoad(nowMs);
                return;
            }
        }
    }

    /** Stops loading. The partition retries once the node has room for more state than it loaded this time. */
    private void abandonLoad(long nowMs) {
        neededBytes = account.bytes();
        LOG.error(
                "event=coordinator_state_too_large topic={} partition={} loaded_bytes={} ceiling_bytes={}"
                        + " action=\"the partition is unavailable and its data is intact; restart with a larger heap or {},"
                        + " then delete unused groups\"",
                name,
                partition,
                neededBytes,
                memory.ceilingBytes(),
                CoordinatorKeys.LOAD_MAX_HEAP_PERCENT.name());
        unload(Errors.COORDINATOR_NOT_AVAILABLE, Phase.TOO_LARGE);
        retryLater(Phase.TOO_LARGE, nowMs + RETRY_MS);
    }

    private void loaded(long count, long startMs, long nowMs) {
        account.endLoad();
        core.onLoaded(nowMs);
        enter(Phase.ACTIVE);
        lastTickMs = nowMs;
        wakeMs = core.nextDeadlineMs();
        events.loaded(count, nowMs - startMs);
        LOG.debug(
                "event=coordinator_loaded topic={} partition={} records={} ms={}",
                name,
                partition,
                count,
                nowMs - startMs);
    }

    private void loadFailed(Errors error, String reason, long nowMs) {
        unload(error, Phase.LOADING);
        if (error == Errors.COORDINATOR_LOAD_IN_PROGRESS) {
            retryLater(Phase.LOADING, nowMs + RETRY_SOON_MS); // the previous leader's last records are about to commit
            return;
        }
        LOG.warn(
                "event=coordinator_load_failed topic={} partition={} error={} reason=\"{}\"",
                name,
                partition,
                error,
                reason);
        boolean corrupt = error == Errors.CORRUPT_MESSAGE;
        retryLater(corrupt ? Phase.FAILED : Phase.LOADING, nowMs + (corrupt ? RETRY_FAILED_MS : RETRY_MS));
    }

    private void retryLater(Phase meanwhile, long atMs) {
        enter(meanwhile);
        retryMs = atMs;
        wakeMs = atMs;
    }

    private void enter(Phase next) {
        memory.unloaded.addAndGet((next == Phase.TOO_LARGE ? 1 : 0) - (phase == Phase.TOO_LARGE ? 1 : 0));
        phase = next;
    }

    // ---- requests

    private void handle(Q request, long nowMs) {
        if (phase != Phase.ACTIVE) {
            request.reject(unavailableError());
            return;
        }
        try {
            process(core.decide(request, image.get(), nowMs), nowMs);
        } catch (RuntimeException e) {
            LOG.error(
                    "event=coordinator_request_failed topic={} partition={} key={}", name, partition, request.key(), e);
            events.failed(e);
            request.reject(Errors.UNKNOWN_SERVER_ERROR);
            restart(Errors.COORDINATOR_NOT_AVAILABLE, nowMs);
        }
    }

    private Errors unavailableError() {
        return switch (phase) {
            case LOADING -> Errors.COORDINATOR_LOAD_IN_PROGRESS;
            case CLOSED -> Errors.NOT_COORDINATOR;
            default -> Errors.COORDINATOR_NOT_AVAILABLE;
        };
    }

    private void tick(long nowMs) {
        tickScheduled = false;
        if (phase != Phase.ACTIVE) {
            if (phase == Phase.TOO_LARGE && memory.usedBytes() + neededBytes >= memory.ceilingBytes()) {
                retryLater(Phase.TOO_LARGE, nowMs + RETRY_MS);
            } else if (phase != Phase.CLOSED && nowMs >= retryMs) {
                load(nowMs);
            }
            return;
        }
        lastTickMs = nowMs;
        if (nowMs - wakeMs > STALL_MS && nowMs - quietUntilMs > STALL_MS) {
            LOG.info("event=coordinator_stalled topic={} partition={} late_ms={}", name, partition, nowMs - wakeMs);
            quietUntilMs = nowMs + STALL_MS;
            wakeMs = quietUntilMs;
            return;
        }
        guarded(() -> process(core.tick(image.get(), nowMs), nowMs));
    }

    /** Adds a decision's records to the next batch and holds its responses until that batch is committed. */
    private void process(Decision<R, Q> decision, long nowMs) {
        decision.records().forEach(record -> batches.add(record, nowMs));
        if (!batches.isEmpty()) {
            unflushedResponses.addAll(decision.responses());
            scheduleFlush();
        } else if (!inFlight.isEmpty()) {
            inFlight.getLast().responses.addAll(decision.responses());
        } else {
            decision.responses().forEach(DeferredResponse::send);
        }
        decision.computations().forEach(this::compute);
        wakeMs = Math.max(core.nextDeadlineMs(), quietUntilMs);
    }

    private void compute(Computation<Q> computation) {
        int startedIn = incarnation;
        background.execute(() -> {
            Q result;
            try {
                result = computation.compute();
            } catch (RuntimeException | StackOverflowError e) {
                LOG.error("event=coordinator_computation_failed topic={} partition={}", name, partition, e);
                log.run(
                        partition,
                        nowMs -> ifCurrent(startedIn, () -> restart(Errors.COORDINATOR_NOT_AVAILABLE, nowMs)));
                return;
            }
            log.run(partition, nowMs -> ifCurrent(startedIn, () -> handle(result, nowMs)));
        });
    }

    private void ifCurrent(int startedIn, Runnable step) {
        if (startedIn == incarnation) {
            step.run();
        }
    }

    // ---- appending

    /** Queues the flush after the requests that are already waiting, so that they share one batch. */
    private void scheduleFlush() {
        account.setQueued(inFlightBytes + batches.sizeInBytes());
        if (!flushScheduled) {
            flushScheduled = true;
            int startedIn = incarnation;
            if (!log.run(partition, nowMs -> flush(startedIn, nowMs))) {
                flush(startedIn, lastTickMs);
            }
        }
    }

    private void flush(int startedIn, long nowMs) {
        if (startedIn != incarnation || phase != Phase.ACTIVE) {
            return;
        }
        flushScheduled = false;
        List<ByteBuffer> taken = batches.drain();
        for (int i = 0; i < taken.size(); i++) {
            InFlightBatch flight = new InFlightBatch();
            flight.beginsSnapshot = i == 0 && snapshotter.takeBegins();
            if (i == taken.size() - 1) {
                flight.endsSnapshot = snapshotter.takeEnds();
                flight.responses.addAll(unflushedResponses);
                unflushedResponses.clear();
            }
            flight.bytes = taken.get(i).remaining();
            inFlightBytes += flight.bytes;
            inFlight.add(flight);
            log.append(partition, taken.get(i), (error, baseOffset, nextOffset) -> {
                if (startedIn == incarnation && phase == Phase.ACTIVE) {
                    guarded(() -> appended(error, baseOffset, nextOffset, nowMs));
                }
            });
        }
    }

    private void appended(Errors error, long baseOffset, long nextOffset, long nowMs) {
        if (error != Errors.NONE) {
            LOG.warn("event=coordinator_append_failed topic={} partition={} error={}", name, partition, error);
            restart(CoordinatorErrors.ofAppend(error), nowMs);
            return;
        }
        InFlightBatch flight = inFlight.remove();
        inFlightBytes -= flight.bytes;
        account.setQueued(inFlightBytes + batches.sizeInBytes());
        flight.responses.forEach(DeferredResponse::send);
        snapshotter
                .appended(baseOffset, nextOffset, flight.beginsSnapshot, flight.endsSnapshot)
                .ifPresent(offset -> log.deleteBefore(partition, offset));
        writeSnapshotIfDue(nowMs);
    }

    private void rewriteLog(long nowMs) {
        snapshotter.requestSnapshot();
        writeSnapshotIfDue(nowMs);
    }

    /** Writes the next slice of a snapshot, which makes the earlier records obsolete. */
    private void writeSnapshotIfDue(long nowMs) {
        if (account.takeShrunk(SHRUNK_BYTES)) {
            snapshotter.requestSnapshot();
        }
        // A slice always includes entire groups, so writing one can double the partition's memory use.
        if (account.bytes() <= memory.budgetBytes()
                && snapshotter.isDue(core.state().size())) {
            snapshotter.nextSlice(core.state(), record -> batches.add(record, nowMs));
        }
        if (!batches.isEmpty()) {
            scheduleFlush();
        } else if (inFlight.isEmpty()) {
            snapshotter.finishEmpty().ifPresent(offset -> log.deleteBefore(partition, offset));
        }
    }

    // ---- failures

    private void guarded(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            LOG.error("event=coordinator_failed topic={} partition={}", name, partition, e);
            events.failed(e);
            restart(Errors.COORDINATOR_NOT_AVAILABLE, lastTickMs);
        }
    }

    private void restart(Errors error, long nowMs) {
        unload(error, Phase.LOADING);
        retryLater(Phase.LOADING, nowMs + RETRY_MS);
    }

    private void unload(Errors error, Phase next) {
        if (phase == Phase.CLOSED) {
            return;
        }
        incarnation++;
        enter(next);
        wakeMs = DeadlineHeap.NEVER;
        flushScheduled = false;
        List<DeferredResponse<?>> waiting = new ArrayList<>();
        inFlight.forEach(flight -> waiting.addAll(flight.responses));
        waiting.addAll(unflushedResponses);
        inFlight.clear();
        inFlightBytes = 0;
        unflushedResponses.clear();
        batches.clear();
        waiting.forEach(response -> response.fail(error));
        if (core != null) {
            core.onUnload(error).forEach(DeferredResponse::send);
            core = null;
        }
        account.close();
    }
}
