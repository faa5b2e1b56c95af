package io.braid.log.merge;

import io.braid.log.compact.CompactionBudget;
import io.braid.log.compact.DirtyPart;
import io.braid.log.compact.Original;
import io.braid.log.compact.Survivors;
import io.braid.log.segment.SegmentSlice;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Selects the copies whose {@link Original} has been compacted since their last pass. A copy is at most as large as the
 * range that its original has just rewritten, so following every pass at most doubles the work. Used for one scan, by one thread; blocks.
 *
 * <p>The progress is in memory, so a restart repeats one pass.
 */
final class CopyErasures {
    private static final long CANCEL_CHECK_MS = 10;

    /** The compacted ends of an original and of its copy after a pass. */
    record Progress(long originalEnd, long copyEnd) {}

    private final Map<PartitionKey, Original> originals = new TreeMap<>();
    private final Map<PartitionKey, Progress> finished;
    private final CompactionBudget budget;
    private final Map<PartitionKey, PartitionJob> jobs = new TreeMap<>();
    private boolean needsSeal;

    /** @param finished the results of earlier scans, which this scan updates */
    CopyErasures(List<Original> all, Map<PartitionKey, Progress> finished, CompactionBudget budget) {
        for (Original original : all) {

            originals.put(PartitionKey.of(original.topicId(), original.storedAs()), original);
        }
        this.finished = finished;
        this.budget = budget;
    }

    /** Finds the copies that are due, and returns their size. */
    PassSize survey(PartitionSource source, int activeOrdinal) throws IOException {
        finished.keySet().retainAll(originals.keySet());
        PassSize size = new PassSize();
        for (Map.Entry<PartitionKey, Original> copy : originals.entrySet()) {
            if (!source.moveTo(copy.getKey())) {
                continue;
            }
            long originalEnd = copy.getValue().compactedEnd();
            List<SegmentSlice> dirty = source.dirty();
            long sealedEnd = dirty.isEmpty()
                    ? source.dirtyOffset()
                    : dirty.get(dirty.size() - 1).endOffset();
            long wantedEnd = Math.min(
                    originalEnd,
                    Math.min(source.state().firstOpenOffset(), source.state().nextOffset()));
            needsSeal |= sealedEnd < wantedEnd && source.state().newestSegment() == activeOrdinal;
            long limit = Math.max(source.dirtyOffset(), Math.min(sealedEnd, wantedEnd));
            if (limit > source.state().logStartOffset()
                    && !new Progress(originalEnd, limit).equals(finished.get(copy.getKey()))) {
                DirtyPart part =
                        new DirtyPart(source.bytesBelow(source.clean(), limit), source.bytesBelow(dirty, limit), 0);
                jobs.put(copy.getKey(), new PartitionJob(copy.getValue().settings(), part, limit));
                size.add(part, source.clean());
            }
        }
        return size;
    }

    /** Returns whether the active segment has records that an original may have deleted. */
    boolean needsSeal() {
        return needsSeal;
    }

    Map<PartitionKey, PartitionJob> jobs() {
        return jobs;
    }

    void onFinished(PartitionKey key) {
        finished.put(
                key,
                new Progress(originals.get(key).compactedEnd(), jobs.get(key).limitOffset()));
    }

    /** Returns a source that holds one page of a copy's survivors at a time. */
    Survivors.Source survivors(PartitionKey key) {
        Original original = originals.get(key);
        return new Survivors.Source() {
            private Survivors page = Survivors.UNKNOWN;

            @Override
            public Optional<Survivors> of(long baseOffset, long lastOffset) throws IOException {
                if (lastOffset >= page.endOffset() && baseOffset < original.compactedEnd()) {
                    Optional<Survivors> next = await(original.survivors().apply(baseOffset));
                    page = next.orElse(page);
                    return next;
                }
                return Optional.of(page);
            }
        };
    }

    private Optional<Survivors> await(CompletableFuture<Survivors> response) throws IOException {
        while (true) {
            try {
                return Optional.of(response.get(CANCEL_CHECK_MS, TimeUnit.MILLISECONDS));
            } catch (TimeoutException e) {
                budget.spend(0); // throws if the shard thread is waiting for this scan to stop
            } catch (ExecutionException e) {
                return Optional.empty();
            } catch (InterruptedException e) {
                throw new InterruptedIOException("the cleaner is stopping");
            }
        }
    }
}
