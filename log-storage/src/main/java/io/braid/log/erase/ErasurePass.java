package io.braid.log.erase;

import io.braid.log.compact.CompactionBudget;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.merge.CompactionView;
import io.braid.log.read.PartitionViews;
import io.braid.log.segment.Segment;
import io.braid.log.store.StoreException;
import io.braid.log.table.TableReader;
import io.braid.protocol.invariant.Invariants;
import io.braid.protocol.limit.RetryDelay;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedChannelException;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Executes the erasures in {@code (afterId, throughId]} together on one replica.
 *
 * <ol>
 *   <li>It waits until the log has all affected records and topic deletions, and takes the log end as its <em>fence</em>.
 *   <li>It searches every segment that may hold entries below the fence, and later their replacements.
 *   <li>It waits until all segments of a settled log are clean. Later segments derive from these, so they are clean too.
 *   <li>It ends when the key index, which could have read the old segments until then, is clean as well.
 * </ol>
 *
 * <p>The shard thread and the tasks use this object in turns.
 */
final class ErasurePass {
    /** A task ends after reading this much, so that other logs get their turn. */
    private static final long TASK_BYTES = 256 << 20;

    private static final long MIN_RETRY_MS = 500;
    private static final long MAX_RETRY_MS = 60_000;

    final long afterId;
    final long throughId;

    private final ErasableLog log;
    private final ErasedTopics topics = new ErasedTopics();
    private final Set<Segment> clean = new HashSet<>();
    private final Set<Segment> dirty = new LinkedHashSet<>();
    private final Map<Segment, String> failed = new LinkedHashMap<>();

    /** Represents the pass in the key index, which may keep it after the pass was abandoned. */
    private final Object identity = new Object();

    private long fenceLsn = -1;
    private boolean purging;
    private boolean surveyed;
    private boolean verified;
    private boolean sawAllUploads;
    private long retryMs;
    private final RetryDelay backoff = new RetryDelay(MIN_RETRY_MS, MAX_RETRY_MS);
    private long searchedFileBytes;
    private long bytesRead;
    private ErasureProgress progress = ErasureProgress.waiting("the erasure is starting");

    ErasurePass(ErasableLog log, long afterId, long throughId) {
        this.log = log;
        this.afterId = afterId;
        this.throughId = throughId;
    }

    boolean isVerified() {
        return verified;
    }

    /** Returns whether this replica was the leader, or had no archive, at the last search. */
    boolean sawAllUploads() {
        return sawAllUploads;
    }

    ErasureProgress progress() {
        return progress;
    }

    /** Returns whether a truncation may have undone a deletion that this pass relies on. */
    boolean isInvalidatedBy(long truncatedLsn) {
        return fenceLsn < 0 || truncatedLsn < fenceLsn;
    }

    /** Repeats the search of the dirty segments, because an erasure that concerned them may have been canceled. */
    void forgetDirty() {
        dirty.clear();
    }

    /**
     * Returns the segments to rewrite now. Older kinds go first, so that a key's older record does not outlive its tombstone,
     * and a replica does not download an object that is about to be replaced.
     */
    List<Segment> due() {
        int oldest = dirty.stream().mapToInt(ErasurePass::kind).min().orElse(0);
        return dirty.stream()
                .filter(segment -> surveyed && kind(segment) == oldest)
                .toList();
    }

    private static int kind(Segment segment) {
        return segment.isCompacted() ? 0 : segment.isArchived() ? 1 : 2;
    }

    /** See {@link LogErasure#poll}. */
    Optional<LogErasure.Task> poll(ErasurePolicy policy, Optional<String> behind, long nowMs) {
        if (fenceLsn < 0) {
            progress = ErasureProgress.waiting(behind.orElse("the log has not applied the deletions of topics yet"));
            if (behind.isPresent()) {
                return Optional.empty();
            }
            CompactionView view = log.view();
            return Optional.of(budget -> awaitDeletions(view, policy, budget));
        }
        if (log.committedLsn() < fenceLsn) {
            progress = ErasureProgress.waiting("the log is not committed; check the shard's leader and ISR");
            return Optional.empty();
        }
        log.sealBelow(fenceLsn);
        boolean settled = log.isSettled();
        sawAllUploads = log.archive().leads() || !log.archive().isEnabled();
        CompactionView view = log.view();
        PartitionViews records = log.partitions();
        List<Segment> unknown = unknownSegments(view, nowMs);
        progress = describe(unknown);
        return unknown.stream().allMatch(Segment::isSealed)
                ? Optional.of(budget -> search(view, records, unknown, settled, policy, budget))
                : Optional.empty();
    }

    private boolean awaitDeletions(CompactionView view, ErasurePolicy policy, CompactionBudget budget)
            throws IOException {
        try (TableReader table = view.tables().reader()) {
            fenceLsn = topics.areDeleted(table, policy, budget) ? view.asOfLsn() : -1;
        }
        return fenceLsn >= 0;
    }

    /** Forgets the segments that have left the log, and returns the segments that need a search. */
    private List<Segment> unknownSegments(CompactionView view, long nowMs) {
        Set<Segment> current = new LinkedHashSet<>();
        view.segments().compacted().members().forEach(member -> current.add(member.segment()));
        current.addAll(log.archive().segments());
        current.addAll(view.segments().all());
        current.removeIf(segment -> !segment.isCompacted() && segment.firstLsn() >= fenceLsn);
        clean.retainAll(current);
        dirty.retainAll(current);
        failed.keySet().retainAll(current);
        boolean retries = !failed.isEmpty() && nowMs >= retryMs;
        if (retries) {
            retryMs = nowMs + backoff.next();
        }
        current.removeIf(segment ->
                clean.contains(segment) || dirty.contains(segment) || (!retries && failed.containsKey(segment)));
        return List.copyOf(current);
    }

    private ErasureProgress describe(List<Segment> unknown) {
        String activity;
        if (!dirty.isEmpty()) {
            activity = "segments are being rewritten";
        } else if (!unknown.isEmpty()) {
            activity = "segments are being searched";
        } else if (purging) {
            activity = "the key index is being rewritten, or its replaced files await deletion";
        } else {
            activity = "replaced files await deletion, or a rewrite is running";
        }
        String obstacle = Stream.concat(
                        failed.values().stream(), due().stream().flatMap(segment -> log.obstacle(segment).stream()))
                .findFirst()
                .or(() -> log.archive().problem())
                .orElse(activity);
        // The search runs at half the rate, and reads only the batches of the affected topics.
        double searchShare = 2.0 * bytesRead / Math.max(1, searchedFileBytes);
        return new ErasureProgress(-1, obstacle, sizeBytes(dirty) + Math.round(searchShare * sizeBytes(unknown)));
    }

    private static long sizeBytes(Collection<Segment> segments) {
        return segments.stream().mapToLong(Segment::endPosition).sum();
    }

    private boolean search(
            CompactionView view,
            PartitionViews records,
            List<Segment> unknown,
            boolean settled,
            ErasurePolicy policy,
            CompactionBudget budget)
            throws IOException {

        long limit = bytesRead + TASK_BYTES;
        boolean complete = settled;
        CompactionBudget counted = bytes -> {
            bytesRead += bytes;
            budget.spend(bytes);
        };
        int known = clean.size() + dirty.size();
        try (TableReader table = view.tables().reader();
                SegmentSearch search = new SegmentSearch(
                        view,
                        partition -> topics.isErased(table, partition),
                        policy.records(afterId, throughId),
                        counted)) {
            for (Segment segment : unknown) {
                if (bytesRead >= limit) {
                    return true;
                }
                complete &= search(search, segment);
            }
        }
        surveyed = true;
        if (complete && failed.isEmpty()) {
            topics.freeze();
            verified = dirty.isEmpty() && purgeKeyIndex(view, records, policy, budget);
        }
        return verified || clean.size() + dirty.size() > known;
    }

    private boolean purgeKeyIndex(
            CompactionView view, PartitionViews records, ErasurePolicy policy, CompactionBudget budget)
            throws IOException {
        Invariants.check(
                clean.containsAll(view.segments().all().stream()
                        .filter(segment -> segment.firstLsn() < fenceLsn)
                        .toList()),
                "the key index is purged only after all segments below the fence are clean");
        purging = true;
        try (TableReader table = view.tables().reader()) {
            return log.purgeKeyIndex(
                    new ErasedData(
                            identity, policy.records(afterId, throughId), policy, table, records, view.asOfLsn()),
                    budget);
        }
    }

    /** Returns false if the segment has been replaced. An unreadable segment does not delay the erasure of the others. */
    private boolean search(SegmentSearch search, Segment segment) throws IOException {
        try {
            (search.holdsErased(segment) ? dirty : clean).add(segment);
            failed.remove(segment);
            searchedFileBytes += segment.endPosition();
        } catch (SegmentDeletedException | ClosedChannelException e) {
            return false;
        } catch (IOException e) {
            if (e instanceof InterruptedIOException
                    || (e instanceof StoreException store && !store.concernsOneObject())) {
                throw e;
            }
            failed.put(segment, "cannot search " + segment.file().path().getFileName() + ": " + e.getMessage());
        }
        return true;
    }
}
