package io.braid.client.consumer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads that deliver records to a {@link RecordHandler}. Only one thread processes a partition at a time. It
 * moves on to another partition when the chunk is exhausted or its time slice ends. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // timer futures
final class HandlerPool<K, V> {
    private static final Logger log = LoggerFactory.getLogger(HandlerPool.class);
    private static final long TIME_SLICE_NS = 50_000_000;
    private static final long RECHECK_NS = 1_000_000_000;

    private final SharedFetcher shared;
    private final ConsumerConfig config;
    private final Deserializer<K> keys;
    private final Deserializer<V> values;
    private final RecordHandler<K, V> handler;
    private final HandlerOptions options;
    private final Function<ConsumerRecords<K, V>, ConsumerRecords<K, V>> interceptor;
    private final AppTasks tasks;
    private final ScheduledExecutorService timer;
    private final ConsumerMetrics metrics;
    private final Runnable wake;
    private final Runnable onGivenBack;
    private final Supplier<RuntimeException> failures;
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopping;

    /** The result of delivering a record. */
    private enum Outcome {
        HANDLED,
        AGAIN,
        STOPPED
    }

    /**
     * The components that the pool shares with its consumer.
     *
     * @param failures returns each unreported failure once, then null
     */
    record Dependencies(
            SharedFetcher shared,
            ConsumerConfig config,
            AppTasks tasks,
            ScheduledExecutorService timer,
            ConsumerMetrics metrics,
            Runnable wake,
            Runnable onGivenBack,
            Supplier<RuntimeException> failures) {}

    HandlerPool(
            Dependencies of,
            Deserializer<K> keys,
            Deserializer<V> values,
            RecordHandler<K, V> handler,
            HandlerOptions options,
            Function<ConsumerRecords<K, V>, ConsumerRecords<K, V>> interceptor) {
        this.shared = of.shared();
        this.config = of.config();
        this.tasks = of.tasks();
        this.timer = of.timer();
        this.metrics = of.metrics();
        this.wake = of.wake();
        this.onGivenBack = of.onGivenBack();
        this.failures = of.failures();
        this.keys = keys;
        this.values = values;
        this.handler = handler;
        this.options = options;
        this.interceptor = interceptor;
    }

    void start() {
        for (int i = 0; i < options.parallelism(); i++) {
            Thread thread =
                    new Thread(this::run, "braid-consumer-" + config.client().clientId() + "-" + i);
            thread.setDaemon(true);
            threads.add(thread);
            thread.start();
        }
    }

    boolean contains(Thread thread) {
        return threads.contains(thread);
    }

    private void run() {
        while (!stopping) {
            try {
                long seen = shared.signals();
                tasks.run();
                Chunk chunk = shared.take();
                if (chunk != null) {
                    runTimeSlice(chunk);
                } else {
                    reportFailures();
                    shared.await(seen, RECHECK_NS);
                }
            } catch (InterruptedException e) {
                log.trace("interrupted", e); // by the pool's shutdown, or by a handler that interrupted its own thread
            } catch (RuntimeException e) { // from a rebalance listener or the handler's error callbacks
                log.error("a callback failed", e);
            } catch (Error e) { // keep processing the other partitions
                log.error("unexpected error in handler thread", e);
                LockSupport.parkNanos(RECHECK_NS);
            }
        }
    }

    private void reportFailures() {
        RuntimeException failure = failures.get();
        if (failure != null) {
            log.error("consumption stopped or delayed cause={}", failure.toString());
            handler.onError(failure);
        }
    }

    @SuppressWarnings("unchecked") // the failed record was created by this pool
    private void runTimeSlice(Chunk chunk) {
        long endNs = System.nanoTime() + TIME_SLICE_NS;
        long next = AssignedPartition.NO_OFFSET;
        int handled = 0;
        boolean done = false;
        boolean givenBack = false;
        try {
            if (chunk.reader == null) {
                chunk.reader = new RecordReader(chunk, config.checkCrc(), config.readCommitted());
            }
            while (!done && mayContinue(chunk, endNs)) {
                ConsumerRecord<K, V> record = (ConsumerRecord<K, V>) chunk.failed;
                if (record == null) {
                    done = !chunk.reader.next();
                    record = done ? null : chunk.reader.record(keys, values);
                }
                Outcome outcome = done ? Outcome.HANDLED : deliver(record, chunk);
                if (outcome != Outcome.HANDLED) {
                    givenBack = true;
                    stopAt(chunk, record, next, outcome);
                    return;
                }
                next = done ? chunk.nextOffset : record.offset() + 1;
                handled += done ? 0 : 1;
            }
            givenBack = true;
            giveBack(chunk, next, done);
        } catch (UnreadableRecordException e) {
            givenBack = true;
            shared.unreadable(chunk, e);
            wake.run();
        } finally {
            if (!givenBack) { // an Error was thrown
                shared.readAgain(chunk, next);
                wake.run();
            }
            metrics.onRecords(handled);
            onGivenBack.run();
        }
    }

    private boolean mayContinue(Chunk chunk, long endNs) {
        return !stopping && chunk.partition.holds == 0 && System.nanoTime() - endNs < 0;
    }

    private void giveBack(Chunk chunk, long next, boolean done) {
        if (shared.finish(chunk, next, done)) {
            wake.run();
        }
    }

    private Outcome deliver(ConsumerRecord<K, V> record, Chunk chunk) {
        try {
            for (ConsumerRecord<K, V> one : interceptor.apply(ConsumerRecords.of(List.of(List.of(record))))) {
                handler.handle(one);
            }
        } catch (Exception e) {
            return onFailure(record, chunk, e);
        } catch (AssertionError | LinkageError | StackOverflowError e) { // specific to this record, not a JVM failure
            return onFailure(record, chunk, new ExecutionException("the handler threw an error", e));
        }
        chunk.failed = null;
        chunk.attempts = 0;
        return Outcome.HANDLED;
    }

    private Outcome onFailure(ConsumerRecord<K, V> record, Chunk chunk, Exception failure) {
        if (failure instanceof InterruptedException) {
            Thread.currentThread().interrupt();
        }
        metrics.onHandlerFailure();
        chunk.attempts++;
        RecordHandler.Failure description = handler.onFailure(record, failure, chunk.attempts);
        log.warn(
                "handler failed partition={} offset={} attempt={} then={}",
                record.topicPartition(),
                record.offset(),
                chunk.attempts,
                description,
                failure);
        return switch (description) {
            case SKIP -> {
                chunk.failed = null;
                chunk.attempts = 0;
                yield Outcome.HANDLED;
            }
            case RETRY -> {
                chunk.failed = record;
                yield Outcome.AGAIN;
            }
            case STOP -> Outcome.STOPPED;
        };
    }

    private void stopAt(Chunk chunk, ConsumerRecord<K, V> record, long next, Outcome outcome) {
        AssignedPartition partition = chunk.partition;
        if (outcome == Outcome.STOPPED) {
            KafkaException reason = new KafkaException(
                    "the handler stopped partition " + partition.name + " at offset " + record.offset());
            shared.change(fetcher ->
                    fetcher.stop(chunk, Math.max(next, record.offset()), chunk.nextEpoch, reason, System.nanoTime()));
            shared.signal();
            wake.run(); // memory was freed
            return;
        }
        shared.change(fetcher -> fetcher.hold(partition, AssignedPartition.HELD_BY_RETRY, true, System.nanoTime()));
        giveBack(chunk, next, false);
        Duration max = options.retryBackoffMax();
        double pauseNs = options.retryBackoff().toNanos() * Math.pow(2, Math.min(40, chunk.attempts - 1));
        try {
            timer.schedule(
                    () -> {
                        shared.change(fetcher ->
                                fetcher.hold(partition, AssignedPartition.HELD_BY_RETRY, false, System.nanoTime()));
                        shared.signal();
                    },
                    (long) Math.min((double) max.toNanos(), pauseNs),
                    TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            log.trace("closed", e);
        }
    }

    /**
     * Stops the threads after their current records, and interrupts them if that exceeds the limit. Returns whether
     * they stopped in time.
     */
    boolean stop(long limitNs) throws InterruptedException {
        stopping = true;
        shared.signal();
        long endNs = System.nanoTime() + limitNs;
        boolean inTime = true;
        for (Thread thread : threads) {
            if (!thread.equals(Thread.currentThread())) {
                TimeUnit.NANOSECONDS.timedJoin(thread, Math.max(1, endNs - System.nanoTime()));
                inTime &= !thread.isAlive();
            }
        }
        if (!inTime) {
            threads.forEach(Thread::interrupt);
        }
        return inTime;
    }
}
