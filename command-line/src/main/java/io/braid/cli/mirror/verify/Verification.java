package io.braid.cli.mirror.verify;

import io.braid.cli.connection.ClientOptions;
import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Failure;
import io.braid.cli.mirror.verify.ClusterReader.Result;
import io.braid.cli.mirror.verify.Difference.Kind;
import io.braid.cli.mirror.verify.PartitionReader.Bounds;
import io.braid.image.Erasure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;

/**
 * Compares topics with their source, one page of partitions at a time. For each page, it notes the source's end
 * offsets, waits for the copies to reach them, and compares up to there, so the source may stay in use. Confined to one
 * thread, on which it also reports; methods block.
 */
public final class Verification implements AutoCloseable {

    private static final int PAGE_TOPICS = 500;
    private static final int PAGE_PARTITIONS = 2000;
    private static final int THREADS = 8;
    private static final long POLL_MS = 100;

    /** The heap that one unmatched key uses. Keys may fill a third of the heap. */
    private static final int KEY_BYTES = 128;

    /** Replaces the wait once a copy has exceeded it, so that a paused link does not delay every page. */
    private static final Duration SHORT_WAIT = Duration.ofSeconds(2);

    /** The number of timeouts after which a cluster counts as unreachable. */
    private static final int MAX_TIMEOUTS = 3;

    /** Receives the results. */
    public interface Listener {
        void onDifference(Difference difference);

        /** Called at least once per second while records are compared. */
        void onProgress(Totals totals);
    }

    private final ClusterReader source;
    private final ClusterReader copy;
    private final KnownErasures erasures = new KnownErasures(this::listErasures);
    private final Listener listener;
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS, Verification::daemon);
    private final int maxKeys = (int) Math.min(1 << 24, Runtime.getRuntime().maxMemory() / 3 / THREADS / KEY_BYTES);
    private final Totals totals = new Totals();
    private final List<String> page = new ArrayList<>();
    private final Set<String> promoted = new HashSet<>();
    private Duration wait;
    private int timeouts;

    /**
     * Connects to both clusters.
     *
     * @param wait how long to wait for a copy that lags
     */
    public Verification(ClientOptions source, ClientOptions copy, Duration wait, Listener listener) {
        this.source = new ClusterReader("the source", source);
        try {
            this.copy = new ClusterReader("this cluster", copy);
        } catch (RuntimeException e) {
            this.source.close();
            throw e;
        }
        this.wait = wait;
        this.listener = listener;
    }

    private static Thread daemon(Runnable task) {
        Thread thread = new Thread(task, "braid-verify");
        thread.setDaemon(true);
        return thread;
    }

    /** Returns the source's cluster id, or "" if it has none. */
    public String sourceClusterId() {
        return source.clusterId();
    }

    /**
     * Adds a topic to the verification.
     *
     * @param isPromoted whether the topic no longer follows the source
     * @throws CliException if a cluster has become unreachable
     */
    public void add(String topic, boolean isPromoted) {
        if (isPromoted) {
            promoted.add(topic);
        }
        page.add(topic);
        if (page.size() == PAGE_TOPICS) {
            comparePage();
        }
    }

    /** Compares the remaining topics. */
    public Totals finish() {
        comparePage();
        return totals;
    }

    private void comparePage() {
        Map<String, Result<Integer>> there = source.open(page);
        Map<String, Result<Integer>> here = copy.open(page);
        await(
                () -> page.stream()
                        .filter(topic -> !promoted.contains(topic)
                                && here.get(topic).lagsBehind(there.get(topic), (count, wanted) -> count < wanted))
                        .toList(),
                lagging -> here.putAll(copy.open(lagging)));
        List<TopicPartition> partitions = new ArrayList<>();
        for (String topic : page) {
            int count = commonPartitions(topic, there.get(topic), here.get(topic));
            for (int partition = 0; partition < count; partition++) {
                partitions.add(new TopicPartition(topic, partition));
                if (partitions.size() == PAGE_PARTITIONS) {
                    compare(partitions);
                    partitions.clear();
                }
            }
        }
        compare(partitions);
        totals.topics.add(page.size());
        source.release(page);
        copy.release(page);
        page.clear();
        promoted.clear();
    }

    private int commonPartitions(String topic, Result<Integer> original, Result<Integer> copied) {
        try {
            int there = original.get();
            int here = copied.get();
            if (there == 0) {
                report(topic, here == 0 ? Kind.MISSING : Kind.EXTRA, "the topic does not exist at the source");
            } else if (here == 0) {
                report(topic, Kind.MISSING, "only the source has this topic");
            } else if (here < there || (here > there && !promoted.contains(topic))) {
                report(
                        topic,
                        here < there ? Kind.MISSING : Kind.EXTRA,
                        "the source has " + there + " partitions, and the copy has " + here);
            }
            return Math.min(there, here);
        } catch (KafkaException e) {
            onUnreadable(topic, -1, e);
            return 0;
        }
    }

    private void compare(List<TopicPartition> partitions) {
        Map<TopicPartition, Result<Bounds>> there = source.bounds(partitions);
        Map<TopicPartition, Result<Bounds>> here = copy.bounds(partitions);
        await(
                () -> partitions.stream()
                        .filter(partition -> !promoted.contains(partition.topic())
                                && here.get(partition).lagsBehind(there.get(partition), PartitionComparison::lags))
                        .toList(),
                lagging -> here.putAll(copy.bounds(lagging)));
        Map<TopicPartition, Future<Optional<Difference>>> running = new LinkedHashMap<>();
        Map<TopicPartition, RuntimeException> failed = new LinkedHashMap<>();
        for (TopicPartition partition : partitions) {
            try {
                Bounds original = there.get(partition).get();
                Bounds copied = here.get(partition).get();
                if (original.end() > 0 || copied.end() > 0) {
                    PartitionComparison comparison = new PartitionComparison(
                            partition,
                            source.reader(partition, original),
                            copy.reader(partition, copied),
                            erasures,
                            promoted.contains(partition.topic()),
                            maxKeys,
                            totals);
                    running.put(partition, threads.submit(comparison::run));
                }
            } catch (KafkaException e) {
                failed.put(partition, e);
            }
        }
        running.forEach(this::collect);
        failed.forEach((partition, error) -> onUnreadable(partition.topic(), partition.partition(), error));
        totals.partitions.add(partitions.size());
    }

    private void collect(TopicPartition partition, Future<Optional<Difference>> comparison) {
        while (true) {
            try {
                comparison.get(POLL_MS, TimeUnit.MILLISECONDS).ifPresent(listener::onDifference);
                return;
            } catch (TimeoutException e) {
                // The comparison continues.
            } catch (ExecutionException e) {
                if (e.getCause() instanceof Error error) {
                    throw error;
                }
                onUnreadable(partition.topic(), partition.partition(), e.getCause());
                return;
            } catch (InterruptedException e) {
                throw new InterruptException(e);
            } finally {
                listener.onProgress(totals);
            }
        }
    }

    /** Refreshes the lagging items until none remains or the wait is over. */
    private <T> void await(Supplier<List<T>> lagging, Consumer<List<T>> refresh) {
        long deadlineNs = System.nanoTime() + wait.toNanos();
        for (List<T> items = lagging.get(); !items.isEmpty(); items = lagging.get()) {
            if (System.nanoTime() - deadlineNs >= 0) {
                wait = Collections.min(List.of(wait, SHORT_WAIT));
                return;
            }
            KafkaFutures.pause(POLL_MS);
            refresh.accept(items);
        }
    }

    private void onUnreadable(String topic, int partition, Throwable error) {
        boolean timeout = error instanceof org.apache.kafka.common.errors.TimeoutException;
        String message = timeout ? error.getMessage() : Failure.oneLine(error);
        listener.onDifference(new Difference(topic, partition, -1, Kind.UNREADABLE, message));
        if (timeout && ++timeouts == MAX_TIMEOUTS) {
            throw CliException.failed("the verification is incomplete, because a cluster does not respond; check both"
                    + " clusters and run it again");
        }
    }

    private void report(String topic, Kind kind, String message) {
        listener.onDifference(new Difference(topic, -1, -1, kind, message));
    }

    private List<Erasure.Request> listErasures() {
        return Stream.concat(source.erasures().stream(), copy.erasures().stream())
                .distinct()
                .toList();
    }

    @Override
    public void close() {
        threads.shutdownNow();
        source.close();
        copy.close();
    }
}
