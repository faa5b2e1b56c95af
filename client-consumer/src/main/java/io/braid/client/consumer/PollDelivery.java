package io.braid.client.consumer;

import io.braid.client.consumer.group.GroupMember;
import io.braid.client.consumer.group.MemberIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.errors.InterruptException;

/**
 * Delivers records through {@code poll}. One thread polls at a time, and it also runs the application's tasks.
 * Thread-safe.
 */
final class PollDelivery<K, V> {
    private final ConsumerParts parts;
    private final SharedFetcher shared;
    private final ConsumerConfig config;
    private final Deserializer<K> keys;
    private final Deserializer<V> values;
    private final Interceptors<K, V> interceptors;
    private final AtomicReference<Thread> polling = new AtomicReference<>(); // null if no thread is polling
    private volatile boolean wokenUp;
    private volatile MemberIdentity polledAs = MemberIdentity.NONE;

    PollDelivery(ConsumerParts parts, Deserializer<K> keys, Deserializer<V> values, Interceptors<K, V> interceptors) {
        this.parts = parts;
        this.shared = parts.shared;
        this.config = parts.config;
        this.keys = keys;
        this.values = values;
        this.interceptors = interceptors;
    }

    /**
     * Registers the current thread as the polling thread, which excludes all others. Returns false if a thread is
     * already registered.
     */
    boolean claim() {
        return polling.compareAndSet(null, Thread.currentThread());
    }

    /** See {@link Consumer#poll}. */
    ConsumerRecords<K, V> poll(long timeoutNs) {
        if (!claim()) {
            throw new IllegalStateException("another thread is polling, or poll was called from within poll");
        }
        try {
            return doPoll(timeoutNs);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        } finally {
            polling.set(null);
        }
    }

    private ConsumerRecords<K, V> doPoll(long timeoutNs) throws InterruptedException {
        long startNs = System.nanoTime();
        parts.alive(startNs);
        while (true) {
            long seen = shared.signals();
            // Read the identity before the records. Otherwise the member could lose their partitions and rejoin in
            // between, and the records would be attributed to its new identity.
            polledAs = parts.member.map(GroupMember::identity).orElse(MemberIdentity.NONE);
            parts.rebalances.checkIdle();
            parts.tasks.run();
            ConsumerRecords<K, V> records = collect();
            if (!records.isEmpty()) {
                parts.metrics.onRecords(records.count());
                return interceptors.onConsume(records);
            }
            parts.throwFailure();
            long leftNs = timeoutNs - (System.nanoTime() - startNs);
            if (leftNs <= 0 || wokenUp) {
                wokenUp = false;
                return records;
            }
            shared.await(seen, leftNs);
            parts.checkOpen();
        }
    }

    /** Returns the member's identity at the time the last poll collected records. */
    MemberIdentity polledAs() {
        return polledAs;
    }

    /** See {@link Consumer#wakeup}. */
    void wakeup() {
        wokenUp = true;
        shared.signal();
    }

    // ---- decoding

    /** The records of a chunk, and whether it is exhausted or has an unreadable record after them. */
    private record Run<K, V>(
            Chunk chunk, List<ConsumerRecord<K, V>> records, boolean done, UnreadableRecordException failure) {}

    /** Returns up to {@code maxPollRecords} buffered records without blocking. */
    private ConsumerRecords<K, V> collect() {
        List<List<ConsumerRecord<K, V>>> delivered = new ArrayList<>();
        int left = config.maxPollRecords();
        while (left > 0) {
            List<Chunk> chunks = shared.take(left);
            if (chunks.isEmpty()) {
                break;
            }
            List<Run<K, V>> runs = read(chunks, left);
            int before = delivered.size();
            if (shared.get(fetcher -> finish(fetcher, runs, delivered))) {
                parts.wakeLoop();
            }
            for (int i = before; i < delivered.size(); i++) {
                left -= delivered.get(i).size();
            }
        }
        return new ConsumerRecords<>(delivered, config.maxPollRecords() - left);
    }

    private List<Run<K, V>> read(List<Chunk> chunks, int most) {
        List<Run<K, V>> runs = new ArrayList<>(chunks.size());
        try {
            int left = most;
            for (Chunk chunk : chunks) {
                Run<K, V> run = read(chunk, left);
                left -= run.records().size();
                runs.add(run);
            }
            return runs;
        } finally {
            if (runs.size() < chunks.size()) { // After an Error, the records of these chunks are fetched again.
                chunks.forEach(chunk -> shared.readAgain(chunk, AssignedPartition.NO_OFFSET));
                parts.wakeLoop();
            }
        }
    }

    private Run<K, V> read(Chunk chunk, int most) {
        List<ConsumerRecord<K, V>> records =
                new ArrayList<>(Math.min(most, (int) Math.min(64, chunk.nextOffset - chunk.fromOffset)));
        if (chunk.reader == null) {
            chunk.reader = new RecordReader(chunk, config.checkCrc(), config.readCommitted());
        }
        try {
            while (records.size() < most && chunk.reader.next()) {
                records.add(chunk.reader.record(keys, values));
            }
            return new Run<>(chunk, records, records.size() < most, null);
        } catch (UnreadableRecordException e) {
            return new Run<>(chunk, records, false, e);
        }
    }

    /** Hands back the chunks, and collects the records that are still valid. Returns whether the fetch loop has work. */
    private boolean finish(Fetcher fetcher, List<Run<K, V>> runs, List<List<ConsumerRecord<K, V>>> delivered) {
        for (Run<K, V> run : runs) {
            AssignedPartition row = run.chunk().partition;
            if (row.attached) {
                row.scanned.progress.prefetch(row.key);
            }
        }
        long nowNs = System.nanoTime();
        boolean failed = false;
        for (Run<K, V> run : runs) {
            Chunk chunk = run.chunk();
            long next = run.done() ? chunk.nextOffset : chunk.reader.offset() + 1;
            int epoch = run.done() ? chunk.nextEpoch : chunk.reader.leaderEpoch();
            failed |= run.failure() != null;
            boolean wanted = run.failure() != null
                    ? fetcher.onUnreadable(chunk, run.failure(), nowNs)
                    : fetcher.finish(chunk, next, epoch, run.done(), true, nowNs);
            if (wanted && !run.records().isEmpty()) {
                delivered.add(run.records());
            }
        }
        return failed || fetcher.mayFetch(nowNs);
    }
}
