package io.braid.broker.http.group;

import io.braid.broker.handler.Futures;
import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.api.Client;
import io.braid.broker.http.record.read.RecordSource;
import io.braid.broker.operations.GroupPartition;
import io.braid.broker.reader.FetchedRecordScan;
import io.braid.image.ClusterImage;
import io.braid.protocol.json.Fields;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** Measures the age of the first unconsumed record in each partition of a group, within a budget. Each partition needs a separate fetch, because only the first batch of a response may exceed the size limit. Thread-safe. */
final class TimeLags {
    private static final int CONCURRENT_FETCHES = 4;

    /** The least that a fetch counts against the budget, which limits the number of fetches. */
    private static final int MIN_FETCH_BYTES = 16 << 10;

    private final Client client;
    private final ClusterImage image;
    private final long endNs;
    private final AtomicLong bytesLeft = new AtomicLong(HttpLimits.MAX_SCAN_BYTES / 2);
    private final Queue<GroupPartition> pending = new ConcurrentLinkedQueue<>();
    private final Map<TopicPartition, Long> lagsMs = new ConcurrentHashMap<>();
    private volatile boolean partial;

    private TimeLags(Client client, ClusterImage image) {
        this.client = client;
        this.image = image;
        this.endNs = client.runtime().nowNs() + TimeUnit.SECONDS.toNanos(HttpLimits.MAX_LOOKUP_SECONDS);
    }

    /** Measures partitions in the given order. {@code all} is false if the group has further partitions. */
    static CompletableFuture<TimeLags> measure(
            Client client, ClusterImage image, Iterable<GroupPartition> rows, boolean all) {
        TimeLags lags = new TimeLags(client, image);
        lags.partial = !all;
        for (GroupPartition row : rows) {
            if (row.lag().orElse(0L) > 0 && image.topic(row.name().topic()).isPresent()) {
                lags.pending.add(row);
            } else if (row.committed().isPresent() && row.lag().orElse(1L) > 0) {
                lags.partial = true;
            }
        }
        return Futures.all(Stream.generate(lags::measureRest)
                        .limit(CONCURRENT_FETCHES)
                        .toList())
                .thenApply(done -> lags);
    }

    /** Returns -1 if no record waits in the partition, or if it was not measured. */
    long of(TopicPartition partition) {
        return lagsMs.getOrDefault(partition, -1L);
    }

    Fields maximum() {
        return Fields.of("lagMs", lagsMs.values().stream().max(Long::compare))
                .withIf(partial || !pending.isEmpty(), "lagMsIsPartial", true);
    }

    private boolean hasBudget() {
        return bytesLeft.get() > 0 && client.runtime().nowNs() - endNs < 0;
    }

    private CompletableFuture<Void> measureRest() {
        GroupPartition row = hasBudget() ? pending.poll() : null;
        if (row == null) {
            return CompletableFuture.completedFuture(null);
        }
        return measureFrom(row, row.committed().orElseThrow())
                .exceptionally(failure -> false)
                .thenComposeAsync(
                        measured -> {
                            if (!measured) {
                                partial = true;
                            }
                            return measureRest();
                        },
                        client.executor());
    }

    /** Reads past markers and aborted records. Completes with false if the partition's time lag remains unknown. */
    private CompletableFuture<Boolean> measureFrom(GroupPartition row, long offset) {
        RecordSource source =
                new RecordSource(client, image.topic(row.name().topic()).orElseThrow());
        return source.peek(row.name().partition(), offset).thenCompose(fetched -> {
            bytesLeft.addAndGet(-Math.max(MIN_FETCH_BYTES, fetched.sizeBytes()));
            List<Long> times = new ArrayList<>();
            long next = FetchedRecordScan.forEach(
                    fetched,
                    source.topic().isView() ? offset : Math.max(offset, fetched.logStart()),
                    record -> {
                        times.add(record.timestamp());
                        return false;
                    },
                    (at, timestampMs, size) -> times.add(timestampMs));
            if (times.isEmpty()) {
                boolean ended = next >= row.end().orElseThrow();
                return !ended && next > offset && hasBudget()
                        ? measureFrom(row, next)
                        : CompletableFuture.completedFuture(ended);
            }
            boolean timed = times.get(0) >= 0;
            if (timed) {
                lagsMs.put(row.name(), Math.max(0, client.runtime().wallMs() - times.get(0)));
            }
            return CompletableFuture.completedFuture(timed);
        });
    }
}
