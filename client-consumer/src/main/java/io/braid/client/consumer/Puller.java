package io.braid.client.consumer;

import java.util.ArrayList;
import java.util.List;

/** Decodes fetched records for one poll at a time. Owned by the polling thread. */
final class Puller<K, V> {
    private final SharedFetcher shared;
    private final ConsumerConfig config;
    private final Deserializer<K> keys;
    private final Deserializer<V> values;
    private final Runnable wake;

    /** @param wake wakes the fetch loop */
    Puller(SharedFetcher shared, ConsumerConfig config, Deserializer<K> keys, Deserializer<V> values, Runnable wake) {
        this.shared = shared;
        this.config = config;
        this.keys = keys;
        this.values = values;
        this.wake = wake;
    }

    /** The records of a chunk, and whether it is exhausted or has an unreadable record after them. */
    private record Run<K, V>(
            Chunk chunk, List<ConsumerRecord<K, V>> records, boolean done, UnreadableRecordException failure) {}

    /** Returns up to {@code maxPollRecords} buffered records without blocking. */
    ConsumerRecords<K, V> collect() {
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
                wake.run();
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
                wake.run();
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
