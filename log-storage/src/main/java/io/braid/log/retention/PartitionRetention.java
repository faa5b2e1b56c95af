package io.braid.log.retention;

import io.braid.log.index.DirectoryEntry;
import io.braid.log.index.IndexSnapshot;
import io.braid.log.index.MergedKeys;
import io.braid.log.index.SegmentIndex;
import io.braid.log.index.SegmentWalk;
import io.braid.log.index.TimeRange;
import io.braid.log.read.LogOffsets;
import io.braid.log.read.PartitionViews;
import io.braid.log.retention.RetentionProgress.Checked;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentList;
import io.braid.log.table.PartitionKey;
import io.braid.log.table.PartitionState;
import io.braid.log.table.TableReader;
import io.braid.log.table.TableSnapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import org.apache.kafka.common.Uuid;

/**
 * Applies {@link RetentionRule} to the partitions whose result may have changed since the last check. The result depends
 * on the partition's first batch that has not expired, so it changes only in these cases:
 *
 * <ul>
 *   <li>A batch has expired, or was appended after it had expired. Segments with such batches are <em>due</em>.
 *   <li>A batch was appended to a partition with {@code retention.bytes}.
 *   <li>The topic's settings have changed. Its segments then count as unchecked, as do all segments in a new leader
 *       epoch.
 *   <li>The log start offset was moved, or was held back by an open transaction or by {@link RetentionHolds}; see {@link RetentionChecks#revisit}.
 * </ul>
 *
 * <p>A scan first determines which segments are due, and then merges their directories, so that it visits partitions in
 * key order and reads all files sequentially. A log start offset never passes the first offset of a transaction that is
 * open in the snapshot. Used by one thread at a time.
 */
public final class PartitionRetention implements RetentionScan {
    /** The work in one slice, counted in partitions. It takes a few milliseconds. */
    private static final int SLICE_WORK = 4096;
    /** The work that opening a segment counts as. */
    private static final int SEGMENT_WORK = 256;
    /** The maximum number of directories that are merged at a time. */
    private static final int MAX_SOURCES = 64;

    private final View log;
    private final RetentionProgress progress;
    private final int leaderEpoch;
    private final LongConsumer onShortest;
    private final Set<PartitionKey> revisits;
    private final List<Segment> segments = new ArrayList<>();
    private final TimeSearch search;
    private final Map<Segment, SegmentExpiry> expiries = new HashMap<>();
    private final List<Due> due = new ArrayList<>();
    private final MergedKeys events = new MergedKeys();
    private final List<PartitionKey> heldBack = new ArrayList<>();
    private final List<Segment> incomplete = new ArrayList<>();
    private final Checked before;
    private int belowSegment;
    private int surveyed;
    private int opened;
    private boolean merging;
    private int work;

    // Set by the first slice.
    private TableReader partitions;
    private SettingsLookup settings;
    private ExpiryMarks marks;
    private RetentionHolds holds;
    private long policyVersion;
    private long nowMs;
    /** The topics whose settings have changed, or null if no earlier result is valid. */
    private Set<Uuid> changed;

    private UnsealedEvents.Checked unsealed;

    /**
     * The state of a log at one moment.
     *
     * @param firstUnsealed the ordinal of the first unsealed segment, or of the next segment if all are sealed
     */
    public record View(
            TableSnapshot tables,
            IndexSnapshot index,
            SegmentList segments,
            int firstUnsealed,
            PartitionViews views,
            LogOffsets offsets) {}

    private record Due(Segment segment, TimeRange times, long checkedMs) {}

    /**
     * Creates a scan, on the shard thread.
     *
     * @param leaderEpoch see {@link RetentionChecks#scan}
     * @param onShortest receives the shortest {@code retention.ms} of the data in the newest segment
     */
    public PartitionRetention(View log, RetentionProgress progress, int leaderEpoch, LongConsumer onShortest) {
        this.log = log;
        this.progress = progress;
        this.leaderEpoch = leaderEpoch;
        this.onShortest = onShortest;
        this.before = progress.checked();
        this.revisits = progress.takeRevisits();
        this.belowSegment = log.firstUnsealed();
        this.search = new TimeSearch(log.index(), log.firstUnsealed());
        log.segments().inLogOrder().stream().filter(Segment::isSealed).forEach(segments::add);
        log.segments().compacted().members().forEach(member -> segments.add(member.segment()));
    }

    @Override
    public Slice next(RetentionPolicy policy, long wallClockMs) throws IOException {
        boolean more = false;
        try {
            if (partitions == null) {
                start(policy, wallClockMs);
            }
            List<LogStartAdvance> advances = new ArrayList<>();
            boolean done = false;
            for (work = 0; !done && work < SLICE_WORK && advances.size() < MAX_ADVANCES; work++) {
                done = !step(advances);
            }
            marks.drainTo(advances, partitions);
            more = !done;
            return new Slice(advances, done);
        } finally {
            if (!more) {
                close();
            }
        }
    }

    private void start(RetentionPolicy policy, long wallClockMs) throws IOException {
        partitions = log.tables().reader();
        settings = new SettingsLookup(policy);
        marks = new ExpiryMarks(log.views(), log.offsets(), policy.selections());
        holds = policy.holds();
        policyVersion = policy.version();
        nowMs = policy.referenceTimeMs(wallClockMs);
        boolean continues = before.leaderEpoch() == leaderEpoch
                && before.atMs() <= nowMs
                && revisits.size() <= RetentionProgress.MAX_REVISITS;
        changed = continues ? policy.changedSince(before.policyVersion()).orElse(null) : null;

        UnsealedEvents.Checked checked =
                changed != null && changed.isEmpty() ? before.unsealed() : UnsealedEvents.Checked.NOTHING;
        UnsealedEvents inMemory = new UnsealedEvents(log, settings, checked, before.atMs(), nowMs);
        unsealed = inMemory.checked();
        onShortest.accept(inMemory.shortestMs());
        if (leaderEpoch >= 0) {
            events.addAll(revisits);
            events.add(inMemory);
        }
    }

    /** Handles one segment or partition, and returns false if there is none left. */
    private boolean step(List<LogStartAdvance> advances) throws IOException {
        if (surveyed < segments.size()) {
            survey(segments.get(surveyed++));
        } else if (!merging && opened < due.size() && events.sources() < MAX_SOURCES) {
            open(due.get(opened++));
        } else {
            PartitionKey key = events.next();
            merging = key != null;
            if (key == null) {
                return opened < due.size();
            }
            check(key, advances);
        }
        return true;
    }

    /** Determines whether a sealed segment is due. Reads nothing if it is known and no settings have changed. */
    private void survey(Segment segment) throws IOException {
        Optional<SegmentIndex> found = log.segments().find(segment.ordinal());
        if (found.isEmpty()) {
            return;
        }
        SegmentIndex index = found.get();
        SegmentExpiry known = before.segments().get(segment);
        TimeRange times = known != null ? known.times() : index.times();
        if (!segment.isCompacted()) {
            search.add(index, times);
        }
        boolean checked = (known != null || segment.lastOrdinal() < before.belowSegment()) && !hasChangedTopic(index);
        long dueMs = checked && known != null ? known.dueMs() : surveyTopics(segment, index, times, checked);
        expiries.put(segment, new SegmentExpiry(times, dueMs));
        if (dueMs < nowMs && leaderEpoch >= 0) {
            due.add(new Due(segment, times, checked ? before.atMs() : Long.MIN_VALUE));
        }
    }

    private boolean hasChangedTopic(SegmentIndex index) throws IOException {
        if (changed == null || changed.isEmpty()) {
            return changed == null;
        }
        SegmentWalk walk = new SegmentWalk(index);
        for (Uuid topic : changed) {
            work += SEGMENT_WORK / 8;
            if (walk.seekTopic(topic.getMostSignificantBits(), topic.getLeastSignificantBits())) {
                return true;
            }
        }
        return false;
    }

    /** Returns a time before which the segment is not due, and records when all its data will have been deleted. */
    private long surveyTopics(Segment segment, SegmentIndex index, TimeRange times, boolean checked)
            throws IOException {
        TimeRange ages = SealedEvents.ages(times, index.info().sealedMs());
        long dueMs = Long.MAX_VALUE;
        long deletedByMs = Long.MIN_VALUE;
        work += SEGMENT_WORK;
        SegmentWalk walk = new SegmentWalk(index);
        for (DirectoryEntry entry = walk.next().orElse(null);
                entry != null;
                entry = walk.nextTopic().orElse(null), work++) {
            Retention retention = settings.of(entry.topicIdMsb(), entry.topicIdLsb());
            if (!retention.equals(Retention.UNKNOWN)) {
                boolean bySize = !checked && retention.endsBySize();
                dueMs = Math.min(dueMs, bySize ? Long.MIN_VALUE : retention.expiresMs(ages.oldestMs()));
                deletedByMs = Math.max(deletedByMs, retention.deletedByMs(ages.newestMs()));
            } else if (partitions.find(entry.topicIdMsb(), entry.topicIdLsb(), entry.partition()) != null) {
                // The topic is newer than the policy, so the next check must survey this segment again.
                incomplete.add(segment);
                belowSegment = Math.min(belowSegment, segment.ordinal());
                deletedByMs = Long.MAX_VALUE;
            }
        }
        segment.deletedByMs(deletedByMs);
        return dueMs;
    }

    private void open(Due one) throws IOException {
        work += SEGMENT_WORK;
        Optional<SegmentIndex> index = log.segments().find(one.segment().ordinal());
        if (index.isPresent()) {
            LongConsumer onEnd = dueMs -> expiries.put(one.segment(), new SegmentExpiry(one.times(), dueMs));
            events.add(new SealedEvents(index.get(), one.times(), settings, one.checkedMs(), nowMs, onEnd));
        }
    }

    private void check(PartitionKey key, List<LogStartAdvance> advances) throws IOException {
        PartitionState state = partitions.find(key.idMsb(), key.idLsb(), key.partition());
        if (state == null || state.logStartOffset() >= state.nextOffset()) {
            return;
        }
        Retention retention = settings.of(key.idMsb(), key.idLsb());
        long start = new RetentionRule(state, log.index().of(state), search, retention).logStartOffset(nowMs);
        long limit = start > state.logStartOffset() ? firstHeld(state, start) : start;
        if (limit < start && retention.endsBySize()) {
            Retention bySize = new Retention(-1, retention.bytes(), retention.segmentMs(), retention.segmentBytes());
            limit = Math.max(
                    limit, new RetentionRule(state, log.index().of(state), search, bySize).logStartOffset(nowMs));
        }
        // The transaction may commit before the result is applied, and this scan has not seen its marker.
        limit = Math.min(limit, state.firstOpenOffset());
        if (start > limit) {
            start = limit;
            if (heldBack.size() <= RetentionProgress.MAX_REVISITS) {
                heldBack.add(key);
            }
        }
        if (start > state.logStartOffset()) {
            advances.add(new LogStartAdvance(key.idMsb(), key.idLsb(), key.partition(), start));
            marks.add(state, log.index().of(state), start);
        }
    }

    /** Returns the first offset that a hold includes, or {@code end} if there is none below it. */
    private long firstHeld(PartitionState state, long end) throws IOException {
        long high = Math.min(end, holds.offset(state.topicId(), state.partition()));
        long logOffset = holds.logOffset(state.topicId());
        long low = state.logStartOffset();
        if (logOffset == RetentionHolds.NOTHING
                || high <= low
                || marks.logOffsetBelow(state, log.index().of(state), high) <= logOffset) {
            return high;
        }
        while (high - low > 1) {
            long middle = low + (high - low) / 2;
            if (marks.logOffsetBelow(state, log.index().of(state), middle) <= logOffset) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return low;
    }

    @Override
    public void finish(boolean applied) {
        close();
        if (applied) {
            incomplete.forEach(expiries::remove);
            progress.checked(new Checked(leaderEpoch, policyVersion, nowMs, belowSegment, expiries, unsealed));
            heldBack.forEach(progress::revisit);
        } else {
            revisits.forEach(progress::revisit);
        }
    }

    private void close() {
        if (partitions != null) {
            partitions.close();
        }
    }
}
