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
 * A coordinator on one partition of its topic while this broker leads that: loads the core from the log, feeds it, appends what
 * it decides, answers when that is committed.
 *
 * <p>All that came in while the thread was busy goes into one batch. An append that fails throws the core away and loads a
 * new one. Owned by the partition's thread; others come in by the methods that say so.
 *
 * @param <C> the core
 * @param <R> its records
 * @param <Q> its requests
 */
public final class CoordinatorPartition<C extends CoordinatorCore<R, Q>, R, Q extends CoordinatorRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorPartition.class);
    private static final long RETRY_MS = 500;
    private static final long RETRY_SOON_MS = 50;
    /** Until a log that cannot be understood is looked at again. */
    private static final long RETRY_FAILED_MS = 30_000;
    /** A tick that is this late means that heartbeats wait to be read: members get as long again before they expire. */
    private static final long STALL_MS = 1000;

    /** The log is rewritten after the state has lost this much, so that a load does not have to replay the deleted state. */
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
     * Something that a core does besides requests and deadlines.
     *
     * @param <C> the core
     * @param <R> its records
     * @param <Q> its requests
     */
    @FunctionalInterface
    public interface Step<C, R, Q> {
        Decision<R, Q> decide(C core, ClusterImage image, long nowMs);
    }

    /** A batch on its way, with the answers that wait for it. */
    private static final class Flight {
        private final List<Answer<?>> answers = new ArrayList<>();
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
    private final LogBound<R> bound;
    private final BatchBuilder<R> batches;
    private final List<Answer<?>> openAnswers = new ArrayList<>();
    private final ArrayDeque<Flight> flights = new ArrayDeque<>();

    private Phase phase = Phase.LOADING;
    // What was begun under an older number has lost its meaning.
    private int incarnation;
    private C core;
    private MemoryAccount account;
    private long flightBytes;
    // The size at which the last load was abandoned.
    private long neededBytes;
    private boolean flushAsked;
    private long retryMs;
    private long lastTickMs;
    private long quietUntilMs;

    // When the partition wants a tick; read by the timer.
    private volatile long wakeMs = DeadlineHeap.NEVER;
    private volatile boolean tickAsked;

    /**
     * @param name of the topic, for the log
     * @param cores makes an empty core
     * @param background threads for computations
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
        this.bound = new LogBound<>();
    }

    // ---- from other threads

    /** Begins to load. Any thread, once. */
    public void start() {
        log.run(partition, this::load);
    }

    /** Leadership is gone, or the node stops: everyone who waits is answered. Any thread. */
    public void close() {
        log.runSurely(partition, nowMs -> drop(Errors.NOT_COORDINATOR, Phase.CLOSED));
    }

    /** Has the request decided, or refused. Any thread. */
    public void submit(Q request) {
        if (!log.run(partition, nowMs -> handle(request, nowMs))) {
            request.refuse(Errors.COORDINATOR_NOT_AVAILABLE);
        }
    }

    /** Has something decided that is no request, if the state is loaded. Any thread. */
    public void decide(Step<C, R, Q> step) {
        log.run(
                partition,
                nowMs -> guarded(() -> {
                    if (phase == Phase.ACTIVE) {
                        take(step.decide(core, image.get(), nowMs), nowMs);
                    }
                }));
    }

    /** Records are written in another layout from now on: those that there are follow. Any thread. */
    public void renew() {
        log.run(
                partition,
                nowMs -> guarded(() -> {
                    if (phase == Phase.ACTIVE) {
                        flush(incarnation, nowMs); // what was collected is of the old layout
                        renewLog(nowMs);
                    }
                }));
    }

    /**
     * Lets {@code look} see the core if it is loaded; {@code otherwise} hears why not. Any thread.
     *
     * @param omitTooLarge whether a partition that does not fit in memory reports NOT_COORDINATOR, which listings skip
     */
    public void inspect(boolean omitTooLarge, Consumer<C> look, Consumer<Errors> otherwise) {
        boolean submitted = log.run(partition, nowMs -> {
            if (phase == Phase.ACTIVE) {
                look.accept(core);
            } else if (phase == Phase.TOO_LARGE && omitTooLarge) {
                otherwise.accept(Errors.NOT_COORDINATOR);
            } else {
                otherwise.accept(refusal());
            }
        });
        if (!submitted) {
            otherwise.accept(Errors.COORDINATOR_NOT_AVAILABLE);
        }
    }

    /** The timer's call, every few ms. Any thread. */
    public void poll(long nowMs) {
        if (wakeMs <= nowMs && !tickAsked) {
            tickAsked = true;
            if (!log.run(partition, this::tick)) {
                tickAsked = false;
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
                        bound.begin(logStartOffset, nextOffset);
                        loaded(count, startMs, nowMs);
                        if (outdated && format.writesNewest()) {
                            guarded(() -> renewLog(nowMs));
                        }
                    }
                });
            }

            @Override
            public void failed(Errors error, String why) {
                log.run(partition, nowMs -> {
                    if (load == incarnation) {
                        loadFailed(error, why, nowMs);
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

    /** Leaves the state on disk. The partition loads again when the node has room for more than was loaded this time. */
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
        drop(Errors.COORDINATOR_NOT_AVAILABLE, Phase.TOO_LARGE);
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

    private void loadFailed(Errors error, String why, long nowMs) {
        drop(error, Phase.LOADING);
        if (error == Errors.COORDINATOR_LOAD_IN_PROGRESS) {
            retryLater(Phase.LOADING, nowMs + RETRY_SOON_MS); // the last leader's end is about to be committed
            return;
        }
        LOG.warn(
                "event=coordinator_load_failed topic={} partition={} error={} reason=\"{}\"",
                name,
                partition,
                error,
                why);
        boolean hopeless = error == Errors.CORRUPT_MESSAGE;
        retryLater(hopeless ? Phase.FAILED : Phase.LOADING, nowMs + (hopeless ? RETRY_FAILED_MS : RETRY_MS));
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

    // ---- deciding

    private void handle(Q request, long nowMs) {
        if (phase != Phase.ACTIVE) {
            request.refuse(refusal());
            return;
        }
        try {
            take(core.decide(request, image.get(), nowMs), nowMs);
        } catch (RuntimeException e) {
            LOG.error(
                    "event=coordinator_request_failed topic={} partition={} key={}", name, partition, request.key(), e);
            events.failed(e);
            request.refuse(Errors.UNKNOWN_SERVER_ERROR);
            restart(Errors.COORDINATOR_NOT_AVAILABLE, nowMs);
        }
    }

    private Errors refusal() {
        return switch (phase) {
            case LOADING -> Errors.COORDINATOR_LOAD_IN_PROGRESS;
            case CLOSED -> Errors.NOT_COORDINATOR;
            default -> Errors.COORDINATOR_NOT_AVAILABLE;
        };
    }

    private void tick(long nowMs) {
        tickAsked = false;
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
        guarded(() -> take(core.tick(image.get(), nowMs), nowMs));
    }

    /** Keeps a decision's records for the next batch, and its answers until that is committed. */
    private void take(Decision<R, Q> decision, long nowMs) {
        decision.records().forEach(record -> batches.add(record, nowMs));
        if (!batches.isEmpty()) {
            openAnswers.addAll(decision.answers());
            askFlush();
        } else if (!flights.isEmpty()) {
            flights.getLast().answers.addAll(decision.answers());
        } else {
            decision.answers().forEach(Answer::send);
        }
        decision.computations().forEach(this::compute);
        wakeMs = Math.max(core.nextDeadlineMs(), quietUntilMs);
    }

    private void compute(Computation<Q> computation) {
        int begun = incarnation;
        background.execute(() -> {
            Q result;
            try {
                result = computation.compute();
            } catch (RuntimeException | StackOverflowError e) {
                LOG.error("event=coordinator_computation_failed topic={} partition={}", name, partition, e);
                log.run(partition, nowMs -> ifStill(begun, () -> restart(Errors.COORDINATOR_NOT_AVAILABLE, nowMs)));
                return;
            }
            log.run(partition, nowMs -> ifStill(begun, () -> handle(result, nowMs)));
        });
    }

    private void ifStill(int begun, Runnable step) {
        if (begun == incarnation) {
            step.run();
        }
    }

    // ---- appending

    /** The flush comes in behind the requests that wait now, so that they share its batch. */
    private void askFlush() {
        account.setQueued(flightBytes + batches.sizeInBytes());
        if (!flushAsked) {
            flushAsked = true;
            int begun = incarnation;
            if (!log.run(partition, nowMs -> flush(begun, nowMs))) {
                flush(begun, lastTickMs);
            }
        }
    }

    private void flush(int begun, long nowMs) {
        if (begun != incarnation || phase != Phase.ACTIVE) {
            return;
        }
        flushAsked = false;
        List<ByteBuffer> taken = batches.take();
        for (int i = 0; i < taken.size(); i++) {
            Flight flight = new Flight();
            flight.beginsSnapshot = i == 0 && bound.takeBegins();
            if (i == taken.size() - 1) {
                flight.endsSnapshot = bound.takeEnds();
                flight.answers.addAll(openAnswers);
                openAnswers.clear();
            }
            flight.bytes = taken.get(i).remaining();
            flightBytes += flight.bytes;
            flights.add(flight);
            log.append(partition, taken.get(i), (error, baseOffset, nextOffset) -> {
                if (begun == incarnation && phase == Phase.ACTIVE) {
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
        Flight flight = flights.remove();
        flightBytes -= flight.bytes;
        account.setQueued(flightBytes + batches.sizeInBytes());
        flight.answers.forEach(Answer::send);
        bound.appended(baseOffset, nextOffset, flight.beginsSnapshot, flight.endsSnapshot)
                .ifPresent(offset -> log.dropBefore(partition, offset));
        writeSnapshotIfDue(nowMs);
    }

    private void renewLog(long nowMs) {
        bound.renew();
        writeSnapshotIfDue(nowMs);
    }

    /** Writes the next slice of the state anew, so that what was written before becomes superfluous. */
    private void writeSnapshotIfDue(long nowMs) {
        if (account.takeShrunk(SHRUNK_BYTES)) {
            bound.renew();
        }
        // A slice holds a whole group, so writing it can double the memory of the partition.
        if (account.bytes() <= memory.budgetBytes() && bound.isDue(core.state().size())) {
            bound.nextSlice(core.state(), record -> batches.add(record, nowMs));
        }
        if (!batches.isEmpty()) {
            askFlush();
        } else if (flights.isEmpty()) {
            bound.finishEmpty().ifPresent(offset -> log.dropBefore(partition, offset));
        }
    }

    // ---- giving up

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
        drop(error, Phase.LOADING);
        retryLater(Phase.LOADING, nowMs + RETRY_MS);
    }

    private void drop(Errors error, Phase next) {
        if (phase == Phase.CLOSED) {
            return;
        }
        incarnation++;
        enter(next);
        wakeMs = DeadlineHeap.NEVER;
        flushAsked = false;
        List<Answer<?>> waiting = new ArrayList<>();
        flights.forEach(flight -> waiting.addAll(flight.answers));
        waiting.addAll(openAnswers);
        flights.clear();
        flightBytes = 0;
        openAnswers.clear();
        batches.clear();
        waiting.forEach(answer -> answer.fail(error));
        if (core != null) {
            core.onUnload(error).forEach(Answer::send);
            core = null;
        }
        account.close();
    }
}
