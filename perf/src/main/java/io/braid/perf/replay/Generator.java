package io.braid.perf.replay;

import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.load.FixedSchedule;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Runs each connection of a load on a dedicated thread. The first failure ends the load. Owned by one thread. */
final class Generator implements Closeable {
    /** The time that the server has to respond after the planned end of a step. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<ReplayProducer> producers = new CopyOnWriteArrayList<>();
    private final List<ReplayConsumer> consumers = new ArrayList<>();

    /** One connection's part of a step. */
    private interface Step<T> {
        Traffic run(T connection) throws Exception;
    }

    /** Encodes the requests and opens the producers' connections. */
    void connect(List<Assignment> assignments, RequestShape shape) throws IOException, InterruptedException {
        run(assignments, Duration.ZERO, assignment -> {
            producers.add(new ReplayProducer(assignment, shape));
            return Traffic.NONE;
        });
    }

    /** Writes at full speed until the time or the size is reached. */
    Traffic produce(Duration time, long maxBytes) throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + time.toNanos();
        return run(producers, time, producer -> producer.flood(deadlineNs, maxBytes / producers.size()));
    }

    /**
     * Sends requests on a fixed schedule, over the connections in turn and regardless of outstanding responses.
     *
     * @param acknowledged receives the time from the scheduled send to the response
     * @param late receives the time from the scheduled send to the actual send
     */
    Traffic produceAtRate(Duration time, int rate, LatencyRecorder acknowledged, LatencyRecorder late)
            throws IOException, InterruptedException {
        long requests = time.toMillis() * rate / 1000;
        // The delay lets the threads start before the first request is due.
        FixedSchedule schedule = new FixedSchedule(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(10), rate);
        List<Callable<Traffic>> tasks = new ArrayList<>();
        for (ReplayProducer producer : producers) {
            int first = tasks.size();
            tasks.add(() -> {
                long records = 0;
                for (long number = first; number < requests; number += producers.size()) {
                    records += producer.receive();
                    acknowledged.record(System.nanoTime() - schedule.dueNs(number));
                }
                return new Traffic(0, records, 0);
            });
        }
        tasks.add(() -> {
            long bytes = 0;
            for (long number = 0; number < requests; number++) {
                long dueNs = schedule.await(number);
                late.record(System.nanoTime() - dueNs);
                bytes += producers.get((int) (number % producers.size())).send();
            }
            return new Traffic(requests, 0, bytes);
        });
        return run(tasks, time, Callable::call);
    }

    /** Reads the records that were written before the first call, at least once and for at least the given time. */
    Traffic consume(Duration time) throws IOException, InterruptedException {
        while (consumers.size() < producers.size()) {
            consumers.add(producers.get(consumers.size()).consumer());
        }
        long deadlineNs = System.nanoTime() + time.toNanos();
        return run(consumers, time, consumer -> consumer.read(deadlineNs));
    }

    void verifyEndOffsets() throws IOException, InterruptedException {
        run(producers, Duration.ZERO, producer -> {
            producer.verifyEndOffsets();
            return Traffic.NONE;
        });
    }

    private <T> Traffic run(List<T> parts, Duration time, Step<T> step) throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + time.plus(TIMEOUT).toNanos();
        CompletionService<Traffic> completed = new ExecutorCompletionService<>(threads);
        List<Future<Traffic>> running = parts.stream()
                .map(part -> completed.submit(() -> step.run(part)))
                .toList();
        Traffic total = Traffic.NONE;
        for (int left = running.size(); left > 0; left--) {
            Future<Traffic> next = completed.poll(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (next == null) {
                throw new IOException("responses are still missing after " + TIMEOUT.toSeconds() + " s");
            }
            try {
                total = total.plus(next.get());
            } catch (ExecutionException e) {
                throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
            }
        }
        return total;
    }

    @Override
    public void close() throws IOException {
        threads.shutdownNow();
        for (ReplayProducer producer : producers) {
            producer.close();
        }
        for (ReplayConsumer consumer : consumers) {
            consumer.close();
        }
    }
}
