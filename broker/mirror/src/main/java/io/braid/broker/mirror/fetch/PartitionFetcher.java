package io.braid.broker.mirror.fetch;

import io.braid.broker.link.MirrorActivity;
import io.braid.broker.mirror.source.CopyFault;
import io.braid.broker.shard.replica.CopiedBatches;
import io.braid.broker.shard.replica.CopyPosition;
import io.braid.broker.shard.replica.CopyRejection;
import io.braid.broker.shard.replica.PartitionCopy;
import io.braid.log.table.StreamState;
import io.braid.protocol.limit.RetryDelay;
import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Decides how one mirrored partition is copied during one leadership of its shard: what to fetch, what a response means,
 * and when to stop. A pure core, owned by the link's thread.
 *
 * <p>The caller performs the {@link #step} once {@link #retryAtMs} has passed, and reports the result. It appends every
 * returned {@link PartitionCopy} in order, and passes it to {@link #onAppended}. Fetching continues while appends are in
 * flight. A fault is itself an append, so it counts only if the copy still ends where the fetcher judged it.
 */
public final class PartitionFetcher {

    /** The next action. */
    public enum Step {
        /** Read the partition's position from its shard, then call {@link #onPosition}. */
        POSITION,
        /** Request the source's metadata, then call {@link #onTopic} and, if the step remains, {@link #onLeader}. */
        LEADER,
        /** Fetch with the current leader epoch from that metadata, and call {@link #onFetched} or {@link #onQuiet}. */
        FETCH,
        /** Request the earliest offset from the same leader, then call {@link #onLogStart}. */
        LOG_START,
        /** Wait for the appends in flight. */
        APPEND,
        /** Record the {@link #fault} in the metadata. */
        STOPPED
    }

    /** The time for which stale metadata or a race at the source may suggest a fault. */
    public static final long CONFIRM_MS = 5_000;

    /** The number of responses that must agree on a corrupt batch or on an offset beyond the source's log. */
    private static final int CONFIRMATIONS = 3;
    /** The time that a first copy may take even if {@code delete.retention.ms} is shorter. */
    private static final long MIN_FIRST_COPY_MS = 30_000;
    /** The time without news from the source after which a copy no longer counts as current. */
    private static final long STALE_MS = 5_000;

    private static final long MIN_BACKOFF_MS = 25;
    private static final long MAX_BACKOFF_MS = 2_000;
    private static final long NEVER = Long.MAX_VALUE;

    private final Uuid topicId;
    private final int partition;
    private final Uuid sourceId;
    private final SyncClock clock = new SyncClock();
    private final MissingMarker marker = new MissingMarker();
    private CopyRules rules;
    private Step step = Step.POSITION;
    private CopyFault fault = CopyFault.NONE;

    // The copy as it will be after the appends in flight.
    private long startOffset;
    private long endOffset;
    private LastBatch last = LastBatch.NONE;
    private long storedSyncMs;
    /** The committed state; null until it is known. */
    private CopyPosition position;

    // The source as of its last response.
    private long sourceStart = -1;
    private long sourceEnd = -1;
    private long sourceStable = -1;
    /** Whether the current leader has responded. */
    private boolean heard;

    /** The mode of the current leader's connection. */
    private FetchMode mode = FetchMode.KAFKA;
    /** Whether that connection's fetch version has a field for the last fetched epoch. */
    private boolean sendsEpoch;
    /** Whether a Braid source has returned a gap, as it does for a topic that was compacted in the past. */
    private boolean sawGap;
    /** The end of the stored copy. Earlier releases may have left undecided transactions below it. */
    private long inheritedEnd;

    /** The source's log start offset if it is beyond the copy, which then continues there; otherwise 0. */
    private long skipOffset;

    /** The batch with a stream's state that the source last sent with its log start offset, or null. */
    private byte[] streamState;
    /** Whether the next fetch starts at the last batch, to compare it. */
    private boolean comparing;
    /**
     * Whether only epochs connect the current leader's log to the copy. A source that has returned to a disk snapshot
     * reuses its epochs, so the last batch is compared before the copy grows.
     */
    private boolean unverified;
    /** Whether the current leader has shown the last batch. */
    private boolean confirmed;
    /** The offset from which the copy has grown without that evidence, or -1. */
    private long unconfirmedOffset = -1;
    /** Whether the copy has not caught up since it had no offsets. */
    private boolean firstCopy;

    private long lagSinceMs;
    private boolean lagEstimated;
    private long copiedRecords;

    private int failures;
    private int doubts;
    private long retryAtMs;
    private String problem = "";
    private long topicMissingSinceMs = NEVER;

    /** @param sourceId the topic's id at the source when the copy started, or zero if the source had no ids */
    public PartitionFetcher(Uuid topicId, int partition, Uuid sourceId, CopyRules rules, long nowMs) {
        this.topicId = topicId;
        this.partition = partition;
        this.sourceId = sourceId;
        this.rules = rules;
        this.lagSinceMs = nowMs;
    }

    public Step step() {
        return step;
    }

    public long retryAtMs() {
        return retryAtMs;
    }

    public CopyFault fault() {
        return fault;
    }

    public long fetchOffset() {
        return comparing ? endOffset - 1 : Math.max(endOffset, skipOffset);
    }

    /** Returns the epoch with which the source checks for truncation, or -1. */
    public int lastFetchedEpoch() {
        return skipOffset > 0 || !sendsEpoch ? -1 : last.epoch();
    }

    /** Returns the mode that the partition's leader must be connected in. */
    FetchMode mode(FetchMode ofSource) {
        return ofSource == FetchMode.BRAID && (rules.compacted() || sawGap) ? FetchMode.BRAID_COMMITTED : ofSource;
    }

    boolean hasSourceId() {
        return !sourceId.equals(Uuid.ZERO_UUID);
    }

    CopyRules rules() {
        return rules;
    }

    public void onRules(CopyRules changed) {
        rules = changed;
    }

    /** Continues from the partition's committed state. */
    public void onPosition(CopyPosition stored) {
        if (step != Step.POSITION) {
            return;
        }
        SyncStamp stamp = SyncStamp.decode(stored.copy().syncedMs());
        firstCopy |= stored.endOffset() == 0 || stamp.firstCopy();
        position = stored;
        startOffset = stored.logStartOffset();
        endOffset = stored.endOffset();
        inheritedEnd = endOffset;
        last = LastBatch.of(stored.copy());
        storedSyncMs = stamp.timeMs();
        skipOffset = 0;
        comparing = false;
        clock.onPosition(storedSyncMs);
        fault = stored.hasOwnBatches() && stored.copy().fault() == 0
                ? CopyFault.ABORTED
                : CopyFault.of(stored.copy().fault());
        step = fault == CopyFault.NONE ? Step.LEADER : Step.STOPPED;
    }

    /**
     * Judges the source's metadata for the topic. Metadata can be stale, so a missing or different topic stops the
     * partition only after {@link #CONFIRM_MS}.
     *
     * @param error the topic's error
     * @param id the topic's id, or zero if the source reports none
     */
    public Optional<PartitionCopy> onTopic(Errors error, Uuid id, long nowMs) {
        boolean deleted = error == Errors.UNKNOWN_TOPIC_OR_PARTITION;
        boolean recreated = !sourceId.equals(Uuid.ZERO_UUID) && !id.equals(Uuid.ZERO_UUID) && !id.equals(sourceId);
        if (step != Step.LEADER) {
            return Optional.empty();
        }
        topicMissingSinceMs = deleted || recreated ? Math.min(topicMissingSinceMs, nowMs) : NEVER;
        if (nowMs - topicMissingSinceMs >= CONFIRM_MS) {
            return stop(deleted ? CopyFault.DELETED : CopyFault.RECREATED);
        }
        if (recreated || error != Errors.NONE) {
            retry(recreated ? describe(Errors.INCONSISTENT_TOPIC_ID) : describe(error), nowMs);
        }
        return Optional.empty();
    }

    /** Returns whether the topic has been missing for so long that another broker should confirm it. */
    boolean doubtsMetadata(long nowMs) {
        return nowMs - topicMissingSinceMs >= CONFIRM_MS / 10;
    }

    /** Starts to fetch from a leader. Has no effect if {@link #onTopic} has just rejected the metadata. */
    public void onLeader(SourceLeader leader, long nowMs) {
        if (step == Step.LEADER && nowMs >= retryAtMs) {
            boolean checked = leader.checksEpochs() && leader.checksIds() && last.epoch() >= 0;
            comparing = !checked && canCompare();
            unverified = checked;
            confirmed = false;
            sendsEpoch = leader.checksEpochs();
            mode = leader.mode();
            heard = false;
            step = Step.FETCH;
        }
    }

    /**
     * Reports a change or a reset of the source's feed, after {@link #onLeader}. A leader in the last batch's epoch may
     * have replaced that batch without moving the end, and a large promotion checks no idle partition.
     */
    void onSuspectedChange(int leaderEpoch) {
        comparing |= step == Step.FETCH && leaderEpoch == last.epoch() && canCompare();
    }

    private boolean canCompare() {
        // A source that has returned to a snapshot can have records at offsets that the copy has deleted.
        return last.known() && skipOffset == 0 && (startOffset < endOffset || (heard && sourceStart < endOffset));
    }

    /** Reports that the step failed, for example because a connection was lost. */
    public void onFailed(String reason, long nowMs) {
        if (step != Step.STOPPED && step != Step.APPEND) {
            topicMissingSinceMs = NEVER;
            retry(reason, nowMs);
        }
    }

    private void retry(String reason, long nowMs) {
        problem = reason;
        retryAtMs = nowMs + RetryDelay.after(failures++, MIN_BACKOFF_MS, MAX_BACKOFF_MS);
        if (step == Step.FETCH || step == Step.LOG_START) {
            step = Step.LEADER;
        }
    }

    /** Judges a fetch response. Ignores one that does not belong to the current {@link #fetchOffset}. */
    public Optional<PartitionCopy> onFetched(SourcePartitionData fetched, long nowMs) {
        if (!accepts(fetched, nowMs)) {
            return Optional.empty();
        }
        if (fetched.diverged()) {
            return stop(CopyFault.TRUNCATED);
        }
        ByteBuffer records = fetched.records().slice();
        boolean legacy = LegacyBatches.startsWithOne(records);
        if (legacy) {
            Optional<ByteBuffer> converted = LegacyBatches.convert(records);
            if (converted.isEmpty()) {
                return doubt(CopyFault.INVALID_BATCH, nowMs);
            }
            records = converted.get();
        }
        CopiedBatches batches = CopiedBatches.of(records, endOffset);
        CopiedBatches.Defect defect =
                batches.count() > 0 ? null : batches.defect().orElse(null);
        if (defect == CopiedBatches.Defect.CORRUPT || defect == CopiedBatches.Defect.TOO_LARGE) {
            return doubt(CopyFault.INVALID_BATCH, nowMs);
        }
        boolean compares = comparing && hasBatch(records);
        if (defect == CopiedBatches.Defect.OVERLAP || (compares && contradicts(records, legacy))) {
            return stop(CopyFault.TRUNCATED);
        }
        confirmed |= compares && last.survivesIn(records, endOffset, rules.compacted());
        comparing &= !compares;
        unverified &= !compares;
        onOffsets(fetched, batches.count() > 0 ? batches.endOffset() : -1);
        if (unverified && mustCompareFirst(batches)) {
            return Optional.empty();
        }
        if (batches.count() == 0) {
            return onQuiet(nowMs, false);
        }
        if (mode == FetchMode.BRAID_COMMITTED) {
            CommittedBatches.clearTransactionalFlags(records, batches.endOffset(), fetched.aborted());
        }
        BatchSummary summary = BatchSummary.of(batches, fetchOffset());
        if (summary.gap() && mayLackCommitMarker(fetched)) {
            return clock.appendsInFlight() > 0 ? Optional.empty() : stop(CopyFault.MARKER_MISSING);
        }
        return mode == FetchMode.BRAID && (rules.compacted() || summary.gap())
                ? switchToCommitted(summary.gap())
                : copy(batches, summary, nowMs);
    }

    /**
     * Returns whether an inherited transaction is still open, and the source does not list it as aborted. The source's
     * metadata version proves nothing, because it may have removed the marker before an upgrade.
     */
    private boolean mayLackCommitMarker(SourcePartitionData fetched) {
        return mode == FetchMode.BRAID_COMMITTED
                && skipOffset == 0
                && position.firstOpenOffset() < inheritedEnd
                && fetched.aborted().stream()
                                .filter(one -> one.firstOffset() < endOffset)
                                .count()
                        < position.openTransactions();
    }

    /** Moves the next fetch to the last batch if the source has more, and returns whether to discard these batches. */
    private boolean mustCompareFirst(CopiedBatches batches) {
        // A compacted log may end with a gap, in which no fetch finds a batch.
        boolean grows = batches.count() > 0 || (sourceEnd > endOffset && !rules.compacted());
        // Only a fetch at the copy's end reveals that the source has lost the last offset.
        comparing = (comparing || grows) && canCompare() && sourceStart < endOffset && sourceEnd >= endOffset;
        return comparing && batches.count() > 0;
    }

    /**
     * Discards a response whose batches may have lost their commit markers, to fetch them again with read_committed.
     * That cannot reveal the outcome of a transaction that is already open in the copy, if the gap held its marker.
     */
    private Optional<PartitionCopy> switchToCommitted(boolean gap) {
        if (clock.appendsInFlight() > 0) {
            return Optional.empty(); // the position is not final, and the next fetch returns the same batches
        }
        if (gap && skipOffset == 0 && position.openTransactions() > 0) {
            return stop(CopyFault.MARKER_MISSING);
        }
        sawGap |= gap;
        step = Step.LEADER;
        return Optional.empty();
    }

    /** Like {@link #onFetched} for a paused link, which only measures its lag. */
    public void onFetchedWhilePaused(SourcePartitionData fetched, long nowMs) {
        if (accepts(fetched, nowMs) && !fetched.diverged()) {
            sourceEnd = fetched.highWatermark();
            sourceStable = -1;
            heard = true;
        }
    }

    private boolean accepts(SourcePartitionData fetched, long nowMs) {
        if (step != Step.FETCH || fetched.fetchOffset() != fetchOffset()) {
            return false;
        }
        if (fetched.error() == Errors.OFFSET_OUT_OF_RANGE) {
            step = Step.LOG_START;
        } else if (fetched.error() != Errors.NONE) {
            retry(describe(fetched.error()), nowMs);
        }
        return step == Step.FETCH;
    }

    private static boolean hasBatch(ByteBuffer records) {
        return records.limit() >= BatchHeader.SIZE && BatchHeader.sizeInBytes(records, 0) <= records.limit();
    }

    private boolean contradicts(ByteBuffer records, boolean legacy) {
        boolean recompressed = legacy && BatchHeader.compression(records, 0) != 0;
        boolean flagCleared = mode != FetchMode.KAFKA && BatchHeader.isTransactional(records, 0);
        return last.contradictedBy(records, endOffset, rules.compacted() || recompressed || flagCleared);
    }

    /** Kafka reads the offsets of a response at different times, so the records may exceed the high watermark. */
    private void onOffsets(SourcePartitionData fetched, long batchesEnd) {
        sourceStart = Math.min(fetched.logStartOffset(), fetched.fetchOffset());
        sourceEnd = Math.max(fetched.highWatermark(), batchesEnd);
        sourceStable = fetched.lastStableOffset();
        heard = true;
    }

    /** An erasure in a Braid source also removes records, but leaves every batch's header. */
    private boolean mayLackTombstones(BatchSummary summary) {
        return summary.compacted() && (mode == FetchMode.KAFKA || rules.compacted() || summary.gap());
    }

    private Optional<PartitionCopy> copy(CopiedBatches batches, BatchSummary summary, long nowMs) {
        long safeMs = firstCopy ? Math.max(rules.deleteRetentionMs(), MIN_FIRST_COPY_MS) : rules.deleteRetentionMs();
        if (!lagEstimated) {
            lagSinceMs = Math.min(lagSinceMs, Math.max(clock.fetchedMs(), summary.firstTimestampMs()));
            lagEstimated = true;
        }
        if (startOffset == endOffset || skipOffset > 0) {
            clock.onEmpty(nowMs);
        } else if (mayLackTombstones(summary) && nowMs - clock.fetchedMs() > safeMs) {
            return stop(CopyFault.COMPACTED);
        }
        // After retention, neither log has a record below this offset, so they cannot differ.
        if (!confirmed && Math.max(startOffset, sourceStart) < endOffset && (last.known() || rules.compacted())) {
            unconfirmedOffset = endOffset;
        }
        confirmed = true;
        copiedRecords += summary.records();
        last = summary.last();
        unverified = false;
        doubts = 0;
        return append(change(withStreamState(batches)), nowMs);
    }

    /**
     * Reports that the source's offsets have not changed since its last response for this partition. Call it at least
     * every few seconds for a partition in a fetch session.
     *
     * @param asOfMs the time at which the source confirmed that
     * @param drained whether a response had no records at all, and the source always returns a batch if it has one
     */
    public Optional<PartitionCopy> onQuiet(long asOfMs, boolean drained) {
        if (step != Step.FETCH || !heard) {
            return Optional.empty();
        }
        if (marker.isCertain(position, sourceStart, sourceStable, sourceEnd, asOfMs)) {
            return stop(CopyFault.MARKER_MISSING);
        }
        boolean gapAtEnd = drained && rules.compacted() && !comparing && sourceEnd > fetchOffset();
        if (gapAtEnd && endOffset > startOffset && asOfMs - clock.fetchedMs() > rules.deleteRetentionMs()) {
            return stop(CopyFault.COMPACTED);
        }
        if (gapAtEnd && skipOffset == 0) {
            if (clock.appendsInFlight() > 0) {
                return Optional.empty(); // the open transactions are not final
            }
            if (MissingMarker.isSuspected(position, sourceStart, sourceStable)) {
                // No batch follows, so the gap held the marker. The producer's next marker would decide this
                // transaction.
                return stop(CopyFault.MARKER_MISSING);
            }
        }
        if (gapAtEnd || (skipOffset > 0 && skipOffset == sourceEnd)) {
            last = LastBatch.NONE;
            return append(change(withStreamState(CopiedBatches.none(endOffset))).skipTo(sourceEnd), asOfMs);
        }
        observe(asOfMs);
        if (clock.appendsInFlight() > 0 || skipOffset > 0) {
            return Optional.empty();
        }
        clock.onSettled();
        if (endOffset == sourceEnd) {
            recovered();
        }
        // An idle compacted partition stores its time now and then, so that the next leader does not suspect a long
        // lag.
        boolean storesTime = endOffset > startOffset && clock.fetchedMs() - storedSyncMs > rules.stampIntervalMs();
        return sourceStart > startOffset || storesTime
                ? append(change(CopiedBatches.none(endOffset)), asOfMs)
                : Optional.empty();
    }

    /**
     * Explains an offset that is out of range. If the source has deleted records that were not copied, the copy skips them
     * where no consumer of the copy can have expected them, or where an application deleted them, as Kafka Streams does.
     */
    public Optional<PartitionCopy> onLogStart(long logStartOffset, long nowMs) {
        if (step != Step.LOG_START) {
            return Optional.empty();
        }
        if (logStartOffset <= fetchOffset()) {
            return doubt(CopyFault.TRUNCATED, nowMs);
        }
        if (logStartOffset > endOffset) {
            if (rules.expires() && !firstCopy) {
                return stop(CopyFault.OVERTAKEN);
            }
            skipOffset = logStartOffset;
        }
        comparing = false;
        last = LastBatch.NONE;
        heard = false;
        step = Step.FETCH;
        return Optional.empty();
    }

    void onStreamState(byte[] batch) {
        streamState = batch;
    }

    /** Reports the result of an append. */
    public void onAppended(PartitionCopy copy, long nowMs) {
        CopyRejection rejection = copy.error() == Errors.NONE ? copy.rejection().orElse(null) : null;
        boolean committed = copy.error() == Errors.NONE && rejection == null;
        clock.onAppended(committed);
        if (committed) {
            position = copy.position();
            if (step == Step.FETCH) {
                recovered();
            }
        } else if (rejection == CopyRejection.MARKER_REMOVED) {
            fault = CopyFault.MARKER_MISSING;
            step = Step.STOPPED;
        } else if (step != Step.APPEND && step != Step.STOPPED) {
            step = Step.APPEND;
            retry(describe(copy, rejection), nowMs);
        } else if (clock.appendsInFlight() == 0 && nowMs >= retryAtMs) {
            retry(describe(copy, rejection), nowMs);
        }
        if (step == Step.APPEND && clock.appendsInFlight() == 0) {
            step = Step.POSITION;
        }
    }

    /** Precedes the first batches after skipped offsets with the state that the skipped batches left. */
    private CopiedBatches withStreamState(CopiedBatches batches) {
        byte[] carrier = streamState;
        streamState = null;
        if (carrier == null
                || skipOffset == 0
                || CopiedBatches.of(ByteBuffer.wrap(carrier), endOffset).endOffset() != skipOffset) {
            return batches;
        }
        ByteBuffer first = ByteBuffer.wrap(carrier);
        BatchHeader.setLeaderEpoch(first, 0, -1); // The source has no such batch to compare.
        CopiedBatches joined = CopiedBatches.of(StreamState.join(first, batches.bytes()), endOffset);
        return joined.defect().isPresent() ? batches : joined;
    }

    private PartitionCopy change(CopiedBatches batches) {
        return new PartitionCopy(topicId, partition, batches, rules.durability());
    }

    private Optional<PartitionCopy> append(PartitionCopy copy, long nowMs) {
        endOffset = copy.endOffset();
        startOffset = Math.max(startOffset, Math.max(sourceStart, skipOffset));
        skipOffset = 0;
        observe(nowMs);
        storedSyncMs = clock.fetchedMs();
        clock.onAppend();
        return Optional.of(copy.logStart(startOffset).syncedAt(new SyncStamp(storedSyncMs, firstCopy).encode()));
    }

    private void observe(long nowMs) {
        clock.observe(endOffset, sourceEnd, nowMs);
        firstCopy &= endOffset < sourceEnd;
    }

    private void recovered() {
        failures = 0;
        doubts = 0;
        problem = "";
    }

    private Optional<PartitionCopy> doubt(CopyFault suspected, long nowMs) {
        if (++doubts >= CONFIRMATIONS) {
            return stop(suspected);
        }
        retry("checking whether the partition must stop with " + suspected.label(), nowMs);
        return Optional.empty();
    }

    private Optional<PartitionCopy> stop(CopyFault reason) {
        step = Step.APPEND;
        clock.onAppend();
        return Optional.of(change(CopiedBatches.none(endOffset)).fault(reason.code()));
    }

    private static String describe(Errors error) {
        return error == Errors.TOPIC_AUTHORIZATION_FAILED
                ? "the source denies access to the topic; allow the link's user to read it"
                : "the source responds with " + error.name();
    }

    private static String describe(PartitionCopy copy, CopyRejection rejection) {
        if (rejection == CopyRejection.TOO_MANY_TRANSACTIONS) {
            return "copies have used their share of this broker's open transactions";
        }
        return "the append failed with " + (rejection == null ? copy.error().name() : rejection.name())
                + (copy.message() == null ? "" : ": " + copy.message());
    }

    /** Returns whether the copy has committed everything that the source last reported. */
    public boolean caughtUp() {
        boolean awaitsBatch = comparing && unverified && !rules.compacted();
        return step == Step.FETCH && heard && !awaitsBatch && clock.appendsInFlight() == 0 && endOffset == sourceEnd;
    }

    /** Returns whether the source's end is known, or the partition has stopped. */
    public boolean measured() {
        return sourceEnd >= 0 || step == Step.STOPPED;
    }

    /** Returns whether an error persists. */
    public boolean failing() {
        return failures > CONFIRMATIONS && step != Step.STOPPED;
    }

    /** Returns the records that have been passed to appends since the last call. */
    long takeCopiedRecords() {
        long records = copiedRecords;
        copiedRecords = 0;
        return records;
    }

    /** Returns, once, the offset below which compaction has hidden whether the source still has the copied records. */
    OptionalLong takeUnconfirmedOffset() {
        long offset = unconfirmedOffset;
        unconfirmedOffset = -1;
        return offset < 0 ? OptionalLong.empty() : OptionalLong.of(offset);
    }

    long lagRecords() {
        return position == null ? 0 : Math.max(0, sourceEnd - Math.max(position.endOffset(), skipOffset));
    }

    long lagMs(long nowMs) {
        long lagMs = Math.max(0, nowMs - Math.max(lagSinceMs, clock.committedMs()));
        return lagRecords() > 0 || lagMs > STALE_MS ? lagMs : 0;
    }

    /** Returns the partition's status. */
    public MirrorActivity.Partition progress(String topic, long nowMs) {
        return new MirrorActivity.Partition(
                topic,
                partition,
                position == null ? -1 : position.endOffset(),
                sourceEnd,
                lagMs(nowMs),
                fault.label(),
                failing() ? problem : fault.message());
    }
}
