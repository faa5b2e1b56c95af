package io.braid.simulation;

import io.braid.broker.mirror.fetch.Fetched;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.EndOfTransaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;

/** One partition at the source of a mirror link, modeled on Kafka's log. Every batch is committed immediately. */
final class SourceLog {
    /** The current history, including the batches that compaction and retention have removed. */
    private final List<SourceBatch> batches = new ArrayList<>();

    /** The first offset of each leader epoch. */
    private final TreeMap<Integer, Long> epochs = new TreeMap<>();

    private final Map<Long, Integer> nextSequences = new HashMap<>();
    private final List<Runnable> waiting = new ArrayList<>();
    private long logStart;
    private long compactedEnd;

    SourceLog(int leaderEpoch) {
        epochs.put(leaderEpoch, 0L);
    }

    int leaderEpoch() {
        return epochs.lastKey();
    }

    long logStart() {
        return logStart;
    }

    long end() {
        return last().map(SourceBatch::nextOffset).orElse(0L);
    }

    Optional<SourceBatch> last() {
        return batches.isEmpty() ? Optional.empty() : Optional.of(batches.get(batches.size() - 1));
    }

    boolean contains(SourceBatch batch) {
        return batches.contains(batch);
    }

    long lastStableOffset() {
        return Math.max(logStart, openTransactions().values().stream().reduce(end(), Math::min));
    }

    /** Returns the first offset of each open transaction, by producer id. */
    Map<Long, Long> openTransactions() {
        Map<Long, Long> open = new TreeMap<>();
        for (SourceBatch batch : batches) {
            if (batch.isMarker()) {
                open.remove(batch.producerId());
            } else if (batch.isTransactional()) {
                open.putIfAbsent(batch.producerId(), batch.offset());
            }
        }
        return open;
    }

    /** Reserves sequence numbers for a producer's next batch, and returns the first. */
    int nextSequence(long producerId, int records) {
        return nextSequences.merge(producerId, records, Integer::sum) - records;
    }

    SourceBatch append(ByteBuffer bytes) {
        BatchHeader.setBaseOffset(bytes, 0, end());
        BatchHeader.setLeaderEpoch(bytes, 0, leaderEpoch());
        SourceBatch batch = new SourceBatch(this, last().orElse(null), bytes);
        batches.add(batch);
        return batch;
    }

    /** Returns the batches that a fetch at an offset receives. The first may start below the offset. */
    List<SourceBatch> read(long offset) {
        return batches.stream()
                .filter(batch -> !batch.removed() && batch.nextOffset() > offset)
                .toList();
    }

    /** Responds to a fetch. Checks for divergence unless {@code lastEpoch} is -1. */
    Fetched fetch(long offset, int lastEpoch, int maxBatches) {
        boolean diverged = lastEpoch >= 0 && diverges(lastEpoch, offset);
        if (offset < logStart() || (offset > end() && !diverged)) {
            return Fetched.failed(offset, Errors.OFFSET_OUT_OF_RANGE);
        }
        List<ByteBuffer> batches = read(offset).stream()
                .limit(diverged ? 0 : maxBatches)
                .map(batch -> batch.bytes().duplicate())
                .toList();
        ByteBuffer records = ByteBuffer.allocate(
                batches.stream().mapToInt(ByteBuffer::remaining).sum());
        batches.forEach(records::put);
        return new Fetched(offset, Errors.NONE, end(), lastStableOffset(), logStart(), diverged, records.flip());
    }

    /** Whether a reader whose last batch has an epoch, and ends at an offset, has records that this log lacks. */
    boolean diverges(int epoch, long offset) {
        Map.Entry<Integer, Long> next = epochs.higherEntry(epoch);
        return !epochs.containsKey(epoch) || offset > (next == null ? end() : next.getValue());
    }

    /** Runs a task after the next change. */
    void onChange(Runnable task) {
        waiting.add(task);
    }

    void announceChange() {
        List<Runnable> tasks = List.copyOf(waiting);
        waiting.clear();
        tasks.forEach(Runnable::run);
    }

    long compactedEnd() {
        return compactedEnd;
    }

    /** Elects a leader that lacks up to {@code lostBatches} of the newest batches. */
    void elect(int lostBatches) {
        int epoch = leaderEpoch() + 1;
        for (int i = 0; i < lostBatches && isTruncatable(); i++) {
            batches.remove(batches.size() - 1);
        }
        epochs.values().removeIf(start -> start >= end());
        epochs.put(epoch, end());
    }

    /** Keeps truncation away from the part that compaction or retention has changed. */
    private boolean isTruncatable() {
        return last().filter(batch -> batch.offset() >= Math.max(logStart, compactedEnd + 1))
                .isPresent();
    }

    void deleteBelow(long offset) {
        logStart = Math.max(logStart, Math.min(offset, end()));
    }

    /**
     * Compacts the log below an offset, and never beyond the last stable offset.
     *
     * @param markers whether delete.retention.ms has passed, so that a marker follows the records of its transaction
     * @param chance chooses the batches that stay as empty ones, as the last batch of each producer does in Kafka
     */
    void compact(long below, boolean markers, SeededRandom chance) {
        long end = Math.min(below, lastStableOffset());
        Set<Byte> newerKeys = new HashSet<>();
        Map<Long, Boolean> commits = new HashMap<>();
        for (int i = batches.size() - 1; i >= 0; i--) {
            SourceBatch batch = batches.get(i);
            if (batch.removed() || batch.count() == 0) {
                continue;
            }
            if (batch.isMarker()) {
                commits.put(batch.producerId(), EndOfTransaction.commits(batch.bytes(), 0));
            } else if (batch.nextOffset() <= end) {
                boolean aborted = batch.isTransactional() && !commits.getOrDefault(batch.producerId(), true);
                ByteBuffer bytes = batch.bytes();
                shrink(
                        batch,
                        SimBatches.keep(bytes, at -> !aborted && newerKeys.add(SimBatches.key(bytes, at))),
                        chance);
            }
        }
        if (markers) {
            removeMarkers(end, chance);
        }
    }

    private void removeMarkers(long end, SeededRandom chance) {
        Set<Long> needed = new HashSet<>();
        for (SourceBatch batch : read(0)) {
            if (!batch.isMarker() && batch.isTransactional()) {
                needed.add(batch.producerId());
            } else if (batch.isMarker() && !needed.remove(batch.producerId()) && batch.nextOffset() <= end) {
                shrink(batch, SimBatches.keep(batch.bytes(), at -> false), chance);
            }
        }
    }

    private void shrink(SourceBatch batch, ByteBuffer left, SeededRandom chance) {
        compactedEnd = Math.max(compactedEnd, batch.nextOffset());
        int count = BatchHeader.count(left, 0);
        // An empty batch of a transaction would keep its marker for the rest of the run.
        boolean staysEmpty = (batch.isMarker() || !batch.isTransactional()) && chance.percent(40);
        if (count == 0 && !staysEmpty) {
            batch.remove();
        } else if (count < batch.count()) {
            batch.compactTo(left);
        }
    }

    @Override
    public String toString() {
        return "offsets " + logStart + "-" + end() + " in epoch " + leaderEpoch();
    }
}
