package io.braid.broker.coordinator;

import io.braid.broker.config.key.CoordinatorKeys;
import io.braid.image.ClusterImage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a coordinator on one partition while this broker leads it: passes requests, deadlines and computations to the
 * core, which a {@link PartitionLoader} has loaded, and its decisions to a {@link PartitionWriter}.
 *
 * <p>After a failure, the core is discarded and reloaded. Owned by the partition's thread, except where a method says
 * otherwise.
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

    /** Any append can start a snapshot, which would delay an event loop if the state were larger than this. */
    private static final long SMALL_STATE_BYTES = 1 << 20;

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
        CoordinatorDecision<R, Q> decide(C core, ClusterImage image, long nowMs);
    }

    private final String name;
    private final int partition;
    private final CoordinatorLog log;
    private final CoordinatorMemory memory;
    private final Function<MemoryAccount, C> cores;
    private final RecordFormat<R> format;
    private final Supplier<ClusterImage> image;
    private final Workers workers;
    private final CoordinatorEvents events;
    private final SlicedRequests<Q> requests;

    private volatile Phase phase = Phase.LOADING;
    // Incremented on every load and unload. Callbacks from an earlier incarnation are ignored.
    private int incarnation;
    private C core;
    private MemoryAccount account;
    // The loader is set while a core is loading, and the writer once it is active.
    private PartitionLoader<R, Q> loader;
    private PartitionWriter<R, Q> writer;

    private long loadStartMs;

    private boolean discardsCheckpoint;

    // The size of the state, in bytes, when the last load was abandoned.
    private long neededBytes;

    private long retryMs;
    private long lastTickMs;
    private long quietUntilMs;

    // The time of the next tick; read by the timer thread.
    private LongConsumer timer = atMs -> {};
    private volatile long wakeMs = DeadlineHeap.NEVER;
    private volatile boolean tickScheduled;
    private volatile boolean smallState;

    /**
     * @param name the topic name, for log messages
     * @param cores creates an empty core
     * @param workers run computations
     */
    public CoordinatorPartition(
            String name,
            int partition,
            CoordinatorLog log,
            CoordinatorMemory memory,
            Function<MemoryAccount, C> cores,
            RecordFormat<R> format,
            Supplier<ClusterImage> image,
            Workers workers,
            CoordinatorEvents events) {
        this.name = name;
        this.partition = partition;
        this.log = log;
        this.memory = memory;
        this.account = memory.open();
        this.cores = cores;
        this.format = format;
        this.image = image;
        this.workers = workers;
        this.events = events;
        this.requests = new SlicedRequests<>(this::handle, log::runAfterAppends);
    }

    // ---- calls from other threads

    /** Starts loading. Call once, from any thread. */
    public void start() {
        if (!log.run(this::load)) {
            wakeAt(0); // The shard is offline or busy, so the timer starts the load.
        }
    }

    /** Fails all waiting requests after leadership is lost or when the node stops. Callable from any thread. */
    public void close() {
        log.runUnconditionally(nowMs -> unload(Errors.NOT_COORDINATOR, Phase.CLOSED));
    }

    /** Passes a request to the core, or rejects it. Callable from any thread. */
    public void submit(Q request) {
        LongConsumer task = nowMs -> requests.submit(request, nowMs);
        boolean ranHere = smallState && request.isSmall() && log.runHere(task);
        if (!ranHere && !log.run(task)) {
            request.reject(Errors.COORDINATOR_NOT_AVAILABLE);
        }
    }

    /** Runs a step on the core if the state is loaded. Callable from any thread. */
    public void decide(Step<C, R, Q> step) {
        runIfActive(nowMs -> process(step.decide(core, image.get(), nowMs), nowMs));
    }

    private void runIfActive(LongConsumer task) {
        log.run(nowMs -> {
            if (phase == Phase.ACTIVE) {
                guarded(() -> task.accept(nowMs));
            }
        });
    }

    /**
     * Passes the core to {@code query} if it is loaded, or the error to {@code otherwise}. Callable from any thread.
     *
     * @param omitTooLarge whether a partition that does not fit in memory reports NOT_COORDINATOR, which listings
     *     skip
     */
    public void inspect(boolean omitTooLarge, Consumer<C> query, Consumer<Errors> otherwise) {
        boolean submitted = log.run(nowMs -> {
            if (phase == Phase.ACTIVE) {
                try {
                    query.accept(core);
                } catch (RuntimeException e) {
                    LOG.error("event=coordinator_request_failed topic={} partition={}", name, partition, e);
                    events.failed(e);
                    otherwise.accept(Errors.UNKNOWN_SERVER_ERROR);
                }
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

    /** Returns whether the state does not fit in memory. Callable from any thread. */
    boolean isTooLarge() {
        return phase == Phase.TOO_LARGE;
    }

    /** Sets the receiver of the times at which {@link #poll} is due. Call it before {@link #start}. */
    void useTimer(LongConsumer timer) {
        this.timer = timer;
    }

    private void wakeAt(long atMs) {
        wakeMs = atMs;
        timer.accept(atMs);
    }

    /** Starts a tick if one is due, and renews the timer. Any thread. */
    public void poll(long nowMs) {
        if (wakeMs <= nowMs && !tickScheduled) {
            tickScheduled = true;
            if (!log.run(this::tick)) {
                tickScheduled = false;
            }
        }
        timer.accept(wakeMs);
    }

    // ---- loading

    private void load(long startMs) {
        if (phase == Phase.CLOSED) {
            return;
        }
        enter(Phase.LOADING);
        wakeMs = DeadlineHeap.NEVER;
        incarnation++;
        cancelLoader();
        loadStartMs = startMs;
        account.close();
        account = memory.open();
        account.beginLoad();
        core = cores.apply(account);

        boolean discard = discardsCheckpoint;
        discardsCheckpoint = false;
        loader = new PartitionLoader<>(log, format, core, account, this);
        loader.start(discard);
    }

    /** Stops loading. The partition retries once the node has room for more state than it loaded this time. */
    void onTooLarge(long nowMs) {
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

    private void cancelLoader() {
        if (loader != null) {
            loader.cancel();
            loader = null;
        }
    }

    /** Starts a snapshot, which makes the existing records obsolete. For tests; callable from any thread. */
    public void rewriteLog() {
        runIfActive(nowMs -> writer.rewriteLog(nowMs));
    }

    void onLoaded(PartitionLoader.Result result, long nowMs) {
        cancelLoader();
        PartitionWriter<R, Q> started = new PartitionWriter<>(log, format, core, account, result, image, this);
        writer = started;
        account.endLoad();
        core.onLoaded(image.get(), nowMs);
        enter(Phase.ACTIVE);
        lastTickMs = nowMs;
        wakeAt(core.nextDeadlineMs());
        events.loaded(result.records(), nowMs - loadStartMs);
        LOG.debug(
                "event=coordinator_loaded topic={} partition={} records={} ms={}",
                name,
                partition,
                result.records(),
                nowMs - loadStartMs);
        if (result.outdated()) {
            guarded(() -> started.rewriteLog(nowMs));
        }
        guarded(started::checkpointIfDue);
    }

    void onCheckpointMismatch(long offset, long nowMs) {
        LOG.info("event=coordinator_checkpoint_discarded topic={} partition={} offset={}", name, partition, offset);
        discardsCheckpoint = true;
        unload(Errors.COORDINATOR_LOAD_IN_PROGRESS, Phase.LOADING);
        retryLater(Phase.LOADING, nowMs);
    }

    void onLoadFailed(Errors error, String reason, long nowMs) {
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
        wakeAt(atMs);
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
            wakeAt(quietUntilMs);
            return;
        }
        guarded(() -> {
            writer.checkpointIfIdle(nowMs);
            process(core.tick(image.get(), nowMs), nowMs);
        });
    }

    /** Requests a tick, because the core has work that no deadline covers. */
    void requestTick(long nowMs) {
        wakeAt(Math.min(wakeMs, Math.max(nowMs, quietUntilMs)));
    }

    private void process(CoordinatorDecision<R, Q> decision, long nowMs) {
        writer.write(decision, nowMs);
        if (phase != Phase.ACTIVE) { // The append has failed immediately.
            decision.computations().forEach(computation -> computation.fail(unavailableError()));
            return;
        }
        decision.computations().forEach(this::compute);
        smallState = account.bytes() <= SMALL_STATE_BYTES;
        wakeAt(Math.max(Math.min(core.nextDeadlineMs(), writer.idleMs()), quietUntilMs));
    }

    void compute(Computation<Q> computation) {
        int startedIn = incarnation;
        try {
            workers.executor(computation.kind()).execute(() -> run(computation, startedIn));
        } catch (RejectedExecutionException e) {
            computation.fail(Errors.COORDINATOR_NOT_AVAILABLE); // the node is stopping
        }
    }

    /** Runs on a worker thread. The result must reach the partition's thread, because it may hold open files. */
    private void run(Computation<Q> computation, int startedIn) {
        Q result;
        try {
            result = computation.compute();
        } catch (RuntimeException | StackOverflowError e) {
            computation.fail(Errors.COORDINATOR_NOT_AVAILABLE);
            log.runUnconditionally(nowMs -> {
                if (startedIn == incarnation) { // A discarded core's writes fail once another core has its files.
                    LOG.error("event=coordinator_computation_failed topic={} partition={}", name, partition, e);
                    discardsCheckpoint = computation.kind() == Computation.Kind.READING;
                    restart(Errors.COORDINATOR_NOT_AVAILABLE, nowMs);
                }
            });
            return;
        }
        log.runUnconditionally(nowMs -> onComputed(startedIn, result, nowMs));
    }

    private void onComputed(int startedIn, Q result, long nowMs) {
        if (startedIn != incarnation) {
            result.reject(unavailableError());
        } else if (phase == Phase.LOADING) {
            guarded(() -> loader.onComputed(result, image.get(), nowMs));
        } else {
            handle(result, nowMs);
            if (writer != null) {
                guarded(writer::checkpointIfDue);
            }
        }
    }

    // ---- failures

    /** Runs a step, and reloads the partition if it throws. */
    void guarded(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            LOG.error("event=coordinator_failed topic={} partition={}", name, partition, e);
            events.failed(e);
            restart(Errors.COORDINATOR_NOT_AVAILABLE, lastTickMs);
        }
    }

    /** Closes the writer, and reloads the partition. Waiting requests receive the same error as in Kafka. */
    void onAppendFailed(Errors error, long nowMs) {
        LOG.warn("event=coordinator_append_failed topic={} partition={} error={}", name, partition, error);
        Errors reported = switch (error) {
            case NOT_LEADER_OR_FOLLOWER, KAFKA_STORAGE_ERROR -> Errors.NOT_COORDINATOR;
            case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE, INVALID_RECORD -> Errors.UNKNOWN_SERVER_ERROR;
            default -> Errors.COORDINATOR_NOT_AVAILABLE;
        };
        restart(reported, nowMs);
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
        cancelLoader();
        if (writer != null) {
            PartitionWriter<R, Q> closing = writer;
            writer = null;
            closing.close(error);
        }
        requests.rejectAll(error);
        if (core != null) {
            core.onUnload(error).forEach(DeferredResponse::send);
            core = null;
        }

        account.close();
    }
}
