package io.braid.broker.shard.replica;

import io.braid.controller.Command;
import io.braid.image.ShardImage;
import io.braid.log.config.FlushMode;
import io.braid.log.disk.LogFullException;
import io.braid.log.entry.AppliedEntries;
import io.braid.log.entry.EntryBatch;
import io.braid.log.table.EpochEndLsn;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * The replica of one shard on one broker: as a leader it checks batches, gives out offsets, appends, answers followers and
 * commits; as a follower it takes over the leader's entries; as neither it keeps its log.
 *
 * <p>A pure core: it knows no clock, thread, socket or file; time comes in, answers go out. Whoever drives it calls
 * {@link #advanceCommit} after appends and fetches, as often as it likes to hear of commits, and {@link #tick} about ten times a
 * second. An {@link IOException} that is not a {@link LogFullException} means that the log is unusable: the replica must be left
 * alone from then on. Owned by the shard thread.
 */
public final class ShardReplica {
    static final int NO_EPOCH = -1;
    /** Control batches in a document, about 1 MiB. */
    private static final int MAX_ENDS = 1 << 13;
    /** Staged bytes after which a document is appended although more batches are at hand. */
    private static final int MAX_DOCUMENT_BYTES = 1 << 20;

    private final int shardId;
    private final ReplicaConfig config;
    private final ShardStore store;
    private final BatchStaging staging;
    private final CommitState commit;
    private final FetchAnswers answers;
    private final RefusedBatches refused = new RefusedBatches();

    private ShardAssignment assignment;
    /** Null unless this broker leads. */
    private LeaderState leader;
    /** Null unless this broker follows somebody. */
    private FollowerState follower;

    private long appendedBatches;
    private long appendedRecords;
    private long appendedBytes;

    public ShardReplica(int shardId, ReplicaConfig config, ShardStore store, CommitListener listener) {
        this.shardId = shardId;
        this.config = config;
        this.store = store;
        this.staging = new BatchStaging(store, refused);
        this.commit = new CommitState(store, listener);
        this.answers = new FetchAnswers(shardId, store);
    }

    // ---- role

    /**
     * Follows a newer image; an older one changes nothing. A new leader of a replicated shard that has entries appends the start of
     * its epoch at once; in a shard without entries, or without other replicas, it goes before the first append.
     */
    public void assign(ShardAssignment newer, long nowMs) throws IOException {
        if (assignment != null && newer.version() < assignment.version()) {
            return;
        }
        boolean held = assignment != null && assignment.replicated();
        assignment = newer;
        if (newer.replicated() && !held) {
            commit.hold();
        }
        if (newer.countsRecords()) {
            store.countRecords();
        }
        if (newer.leader() == config.brokerId()) {
            follower = null;
            if (leader == null || leader.leaderEpoch() != newer.leaderEpoch()) {
                lead(nowMs);
            } else {
                leader.assign(newer, nowMs);
            }
        } else {
            leader = null;
            follow();
        }
    }

    /** Gives up whatever role there is: the broker ends, or the log is of no use. */
    public void resign() {
        leader = null;
        follower = null;
        assignment = null;
    }

    private void lead(long nowMs) throws IOException {
        if (assignment.leaderEpoch() > 0) {
            refused.onChangeOfLeader(nowMs);
        }
        if (assignment.replicated() && store.nextLsn() > 0) {
            staging.startEpochIfNew(assignment.leaderEpoch());
        }
        long before = store.nextLsn();
        leader = new LeaderState(config, assignment, before + staging.entries().size(), nowMs);
        if (!staging.isEmpty()) {
            try {
                appendEntries(nowMs);
            } catch (LogFullException e) {
                // It goes before the first append that finds room.
                leader = new LeaderState(config, assignment, before, nowMs);
            }
        }
    }

    private void follow() {
        boolean member = assignment.replica(config.brokerId()).isPresent();
        if (!member || assignment.leader() == ShardImage.NO_LEADER) {
            follower = null;
        } else if (follower == null || !follower.follows(assignment)) {
            follower = new FollowerState(assignment.leader(), assignment.leaderEpoch());
        }
    }

    public boolean leads() {
        return leader != null;
    }

    /** Whether this broker holds a replica that it does not lead. */
    public boolean isFollower() {
        return assignment != null
                && leader == null
                && assignment.replica(config.brokerId()).isPresent();
    }

    /** Whether this broker could be the shard's next leader: it follows, and is in sync. */
    public boolean electable() {
        return isFollower() && assignment.inSync().contains(config.brokerId());
    }

    /** Newest leader epoch that this replica has heard of, -1 when none. */
    public int leaderEpoch() {
        return assignment == null ? NO_EPOCH : assignment.leaderEpoch();
    }

    // ---- appends

    /**
     * Checks batches, sets their offsets and leader epoch in place, and appends them: as one document, unless that gets too large or a
     * partition has several. Afterwards each carries an error, or is in the log, or is a duplicate with its first offsets.
     *
     * @throws IOException some were not appended; each of those carries an error
     */
    public void append(List<PartitionAppend> appends, long nowMs) throws IOException {
        int next = 0;
        try {
            while (next < appends.size()) {
                PartitionAppend append = appends.get(next);
                if (!staging.isEmpty()
                        && (staging.entries().bytes() > MAX_DOCUMENT_BYTES || staging.has(rowOf(append)))) {
                    appendStaged(nowMs);
                }
                stage(append);
                next++;
            }
            appendStaged(nowMs);
        } catch (IOException e) {
            while (next < appends.size()) {
                refuse(appends.get(next++), Errors.KAFKA_STORAGE_ERROR, e.getMessage());
            }
            throw e;
        }
    }

    private void stage(PartitionAppend append) {
        if (leader == null || append.isFenced(leader.leaderEpoch())) {
            refuse(append, Errors.NOT_LEADER_OR_FOLLOWER, null);
        } else if (append.isTopicDeleted() || commit.isDying(append.topicId())) {
            append.fail(Errors.UNKNOWN_TOPIC_OR_PARTITION, "the topic has been deleted");
        } else if (!leader.hasEnoughInSync(append.minInSyncReplicas())) {
            refuse(append, Errors.NOT_ENOUGH_REPLICAS, notEnough(append));
        } else if (append.batch().remaining() > EntryBatch.MAX_BATCH_BYTES) {
            append.fail(Errors.MESSAGE_TOO_LARGE, tooLarge(append));
        } else {
            staging.stage(append, leader.leaderEpoch());
        }
    }

    /** Sends a batch away for a reason that passes; its producer is expected to send it again. */
    public void refuse(PartitionAppend append, Errors error, String message) {
        int row = rowOf(append);
        refused.add(append, row, store.producers());
        append.onLogStart(row < 0 ? 0 : store.partitions().logStartOffset(row));
        append.fail(error, message);
    }

    /** Batches for this shard were rejected without a call of {@link #refuse}. */
    public void onBatchesDropped() {
        refused.invalidateProbes();
    }

    private int rowOf(PartitionAppend append) {
        return find(append.topicId(), append.partition());
    }

    private void appendStaged(long nowMs) throws IOException {
        if (staging.isEmpty()) {
            return;
        }
        List<PartitionAppend> appends = staging.appends();
        int others = staging.entries().size() - appends.size();
        long bytes = staging.entries().bytes();
        try {
            appendEntries(nowMs);
        } catch (IOException e) {
            staging.fail(Errors.KAFKA_STORAGE_ERROR, e.getMessage());
            throw e;
        }
        appendedBatches += appends.size();
        appendedBytes += bytes;
        boolean committed = commitAtOnce();
        long after = store.nextLsn();
        for (int i = 0; i < appends.size(); i++) {
            PartitionAppend append = appends.get(i);
            int size = append.batch().remaining();
            append.appended(after);
            appendedRecords +=
                    BatchHeader.lastOffsetDelta(append.batch(), append.batch().position()) + 1L;
            if (committed) {
                commit.onCommittedAtOnce(append.row(), size);
            } else {
                commit.onBatch(
                        staging.entries().lsn(others + i),
                        append.row(),
                        append.baseOffset(),
                        store.partitions().nextOffset(append.row()),
                        size);
            }
        }
        staging.forget();
    }

    /** Batches that {@link #append} has appended so far. */
    public long appendedBatches() {
        return appendedBatches;
    }

    /** How many records they have, by their offsets. */
    public long appendedRecords() {
        return appendedRecords;
    }

    /** What they took in the log. */
    public long appendedBytes() {
        return appendedBytes;
    }

    /** Appends an entry that moves a partition's log start; it takes effect when it is committed. */
    public void appendLogStart(Uuid topicId, int partition, long newLogStart, long nowMs) throws IOException {
        staging.startEpochIfNew(leader.leaderEpoch());
        staging.entries()
                .addLogStart(
                        topicId.getMostSignificantBits(),
                        topicId.getLeastSignificantBits(),
                        partition,
                        leader.leaderEpoch(),
                        newLogStart);
        int row = find(topicId, partition);
        long from = row < 0 ? 0 : store.partitions().logStartOffset(row);
        appendEntries(nowMs);
        if (row >= 0) {
            commit.onLogStart(store.nextLsn() - 1, row, from, newLogStart);
        }
        commitAtOnce();
    }

    /** Appends an entry that ends a deleted topic's data in this shard; it takes effect when it is committed. */
    public void appendTopicDeleted(Uuid topicId, long nowMs) throws IOException {
        staging.startEpochIfNew(leader.leaderEpoch());
        staging.entries()
                .addTopicDeleted(
                        topicId.getMostSignificantBits(), topicId.getLeastSignificantBits(), leader.leaderEpoch());
        CommitState.Deletion deletion =
                commit.deletion(store.nextLsn() + staging.entries().size() - 1, topicId);
        appendEntries(nowMs);
        commit.onDeletion(deletion);
        commitAtOnce();
    }

    /**
     * Appends a control batch to each of some partitions, in which the producer has a transaction open. Very many are several documents: what fails
     * between them leaves some open.
     *
     * @param rows of the partitions
     * @param end a control batch as {@link io.braid.protocol.records.EndOfTransaction} makes it; each partition gets a copy
     */
    public void appendEnds(int[] rows, ByteBuffer end, long nowMs) throws IOException {
        for (int from = 0; from < rows.length; from += MAX_ENDS) {
            appendEnds(rows, from, Math.min(rows.length, from + MAX_ENDS), end, nowMs);
        }
    }

    private void appendEnds(int[] rows, int from, int to, ByteBuffer template, long nowMs) throws IOException {
        staging.startEpochIfNew(leader.leaderEpoch());
        int size = template.remaining();
        ByteBuffer batches = ByteBuffer.allocate((to - from) * size);
        int others = staging.entries().size();
        long[] offsets = new long[to - from];
        for (int i = from; i < to; i++) {
            int at = (i - from) * size;
            offsets[i - from] = store.partitions().nextOffset(rows[i]);
            batches.put(at, template, template.position(), size);
            BatchHeader.setBaseOffset(batches, at, offsets[i - from]);
            BatchHeader.setLeaderEpoch(batches, at, leader.leaderEpoch());
            staging.entries().addBatch(rows[i], leader.leaderEpoch(), batches.slice(at, size));
        }
        appendEntries(nowMs);
        boolean committed = commitAtOnce();
        for (int i = 0; i < offsets.length; i++) {
            if (committed) {
                commit.onCommittedAtOnce(rows[from + i], CommitListener.ENOUGH_BYTES);
            } else {
                commit.onBatch(staging.entries().lsn(others + i), rows[from + i], offsets[i], offsets[i] + 1, size);
            }
        }
    }

    /** Whether the topic's deletion is in the log and not yet committed. */
    public boolean isDying(Uuid topicId) {
        return commit.isDying(topicId);
    }

    // ---- commit

    /**
     * Commits what every member of the in-sync set has, whether committed or proposed; a leader's own part counts by the flush mode.
     *
     * @return true when the commit LSN rose, on a leader; a follower's rises with {@link #apply}
     */
    public boolean advanceCommit() {
        return leader != null && commit.advance(leader.safeLsn(ownLsn()));
    }

    /** Everybody whose copy an entry needs to be committed, on a leader; another array when they are others. */
    public int[] awaited() {
        return leader.awaited();
    }

    /** Entries with a smaller LSN are committed. */
    public long commitLsn() {
        return commit.commitLsn();
    }

    public long nextLsn() {
        return store.nextLsn();
    }

    /** Entries below are as safe on this broker as the flush mode wants. */
    public long ownLsn() {
        return config.flush() == FlushMode.GROUP ? Math.min(store.durableLsn(), store.nextLsn()) : store.nextLsn();
    }

    /** First offset that consumers may not see yet; the log start while {@link #highWatermarksKnown} is false. */
    public long highWatermark(int row) {
        return commit.highWatermark(row);
    }

    /** First offset that consumers may not see who want committed transactions only. */
    public long lastStableOffset(int row) {
        return Math.max(logStartOffset(row), store.transactions().lastStableOffset(row, highWatermark(row)));
    }

    /** First offset that consumers see. */
    public long logStartOffset(int row) {
        return commit.logStartOffset(row);
    }

    /** Only entries below this LSN may have lost records that {@link #logStarts} tells of. Grows whenever readers see a log start moved. */
    public long logStartsTakenBelow() {
        return commit.logStartsTakenBelow();
    }

    /** Where all partitions begin now, for any thread. */
    public LogStarts logStarts() {
        return commit.logStarts();
    }

    /** False from opening a log until everything that was in it is known to be committed, or is truncated. */
    public boolean highWatermarksKnown() {
        return commit.known();
    }

    /**
     * Whether a leader knows of everything that earlier leaders committed (KIP-207): until then its high watermarks may be behind
     * what clients have seen.
     */
    public boolean settled() {
        return leader != null && commit.known() && commit.commitLsn() >= leader.epochStartLsn();
    }

    /** The answer to an append with acks=all that is committed: NONE, unless the in-sync set has shrunk below what it asks for. */
    public void complete(PartitionAppend append) {
        if (append.error() == Errors.NONE && leader != null && !leader.hasEnoughInSync(append.minInSyncReplicas())) {
            append.fail(Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND, notEnough(append));
        }
    }

    /** Whether this broker leads, with as many in-sync replicas as {@code min.insync.replicas} wants. */
    public boolean hasEnoughInSync(int minInSyncReplicas) {
        return leader != null && leader.hasEnoughInSync(minInSyncReplicas);
    }

    /** The partition's row, or -1 when it has no data here. */
    public int find(Uuid topicId, int partition) {
        return store.partitions().find(topicId.getMostSignificantBits(), topicId.getLeastSignificantBits(), partition);
    }

    /**
     * Entries below are committed and on every member of the in-sync set: no replica that is eligible asks for them one by one any more. A follower
     * goes by what it was told is committed, as every member has that.
     */
    public long rewriteBelowLsn() {
        return leader == null ? commit.commitLsn() : Math.min(commit.commitLsn(), leader.safeLsn(store.nextLsn()));
    }

    // ---- a leader and its followers

    /** Notes what a follower has. A fetch that {@link #answer} refuses, or that diverges, counts for nothing. */
    public void onFetch(ReplicaFetch fetch, long nowMs) {
        if (answers.fits(leader, fetch)) {
            leader.onFetch(fetch, store.nextLsn(), nowMs);
        }
    }

    /** The answer to a fetch, without entries; whether they are to be added says {@link #hasEntriesFor}. */
    public ReplicaAnswer answer(ReplicaFetch fetch) {
        return answers.answer(leader, assignment, commit.commitLsn(), fetch);
    }

    /** Whether entries from {@code fetchLsn} on belong into this answer. */
    public boolean hasEntriesFor(ReplicaFetch fetch, ReplicaAnswer answer) {
        return answers.hasEntriesFor(fetch, answer);
    }

    /** Time passes: followers that have everything have caught up. */
    public void tick(long nowMs) {
        refused.tick(nowMs);
        if (leader != null) {
            leader.tick(store.nextLsn(), nowMs);
        }
    }

    /**
     * The change to the in-sync set that is due, if any. Whoever takes it submits it and brings the result to
     * {@link #onProposalResult}; there is no other one before.
     */
    public Optional<Command.AlterShard> proposal(long nowMs) {
        return leader == null ? Optional.empty() : leader.proposal(commit.commitLsn(), store.nextLsn(), nowMs);
    }

    /**
     * What became of a proposal.
     *
     * @param error REQUEST_TIMED_OUT when that is not known
     */
    public void onProposalResult(Command.AlterShard command, Errors error, long nowMs) {
        if (leader != null && command.leaderEpoch() == leader.leaderEpoch()) {
            leader.onProposalResult(command, error, nowMs);
        }
    }

    // ---- a follower and its leader

    /**
     * Where this replica goes on to follow. OFFSET_OUT_OF_RANGE when its leader does not have entries that were committed, as after an
     * unclean election: then the whole log has to be replaced by a copy.
     */
    public FollowerPosition position() {
        if (!isFollower()) {
            return FollowerPosition.failed(shardId, Errors.NOT_LEADER_OR_FOLLOWER);
        }
        boolean copies = follower != null && follower.beyondRepair();
        return new FollowerPosition(
                shardId,
                copies ? Errors.OFFSET_OUT_OF_RANGE : Errors.NONE,
                assignment.leader(),
                assignment.leaderEpoch(),
                store.nextLsn(),
                store.epochs().latestEpoch(),
                ownLsn());
    }

    /**
     * Takes a leader's answer: truncates, or appends and notes what is committed. An answer from another epoch, an error, and
     * entries that do not fit the end of the log are dropped. Takes ownership of the entries. The answers to one incarnation's
     * fetches must not reach another incarnation.
     *
     * @return true when the log was truncated: rows of partitions may have other numbers
     * @throws io.braid.log.entry.CorruptRunException nothing was appended; ask again
     * @throws LogFullException nothing was appended; ask again later
     */
    public boolean apply(ReplicaAnswer answer, long nowMs) throws IOException {
        boolean meant =
                follower != null && answer.error() == Errors.NONE && answer.leaderEpoch() == follower.leaderEpoch();
        if (meant && answer.divergence().isPresent()) {
            answer.entries().release();
            return !follower.matched() && truncate(answer.divergence().get(), nowMs);
        }
        if (!meant || answer.entries().firstLsn() != store.nextLsn()) {
            answer.entries().release();
            return false;
        }
        follower.onMatched();
        if (!answer.entries().isEmpty()) {
            store.appendReplicated(answer.entries(), nowMs, new Taken());
        }
        commit.advance(Math.min(answer.commitLsn(), store.nextLsn()));
        return false;
    }

    private boolean truncate(EpochEndLsn leaders, long nowMs) throws IOException {
        long lsn = FollowerState.truncationPoint(leaders, store.epochs(), store.nextLsn());
        if (lsn >= store.nextLsn()) {
            return false;
        }
        if (lsn < commit.commitLsn()) {
            follower.onBeyondRepair();
            return false;
        }
        commit.truncate(lsn, nowMs);
        return true;
    }

    /** What was appended for the leader. */
    private final class Taken implements AppliedEntries {
        @Override
        public void onBatch(long lsn, int partitionRow, long startOffset, long endOffset, int bytes) {
            commit.onBatch(lsn, partitionRow, startOffset, endOffset, bytes);
        }

        @Override
        public void onLogStart(long lsn, long topicIdMsb, long topicIdLsb, int partition, long logStart) {
            int row = store.partitions().find(topicIdMsb, topicIdLsb, partition);
            if (row >= 0) {
                commit.onLogStart(lsn, row, store.partitions().logStartOffset(row), logStart);
            }
        }

        @Override
        public void onTopicDeleted(long lsn, long topicIdMsb, long topicIdLsb) {
            commit.onDeletion(commit.deletion(lsn, new Uuid(topicIdMsb, topicIdLsb)));
        }
    }

    // ---- helpers

    /** Appends what is staged, whose LSNs are known from then on. */
    private void appendEntries(long nowMs) throws IOException {
        try {
            store.append(staging.entries(), nowMs);
        } finally {
            staging.entriesDone();
        }
    }

    /** Without other members, what is appended is committed; true then. */
    private boolean commitAtOnce() {
        if (config.flush() == FlushMode.GROUP || !leader.alone() || commit.hasTail()) {
            return false;
        }
        commit.advance(store.nextLsn());
        return true;
    }

    private static String tooLarge(PartitionAppend append) {
        return "batch of " + append.batch().remaining()
                + " bytes: whatever max.message.bytes says, the broker stores up to " + EntryBatch.MAX_BATCH_BYTES;
    }

    private String notEnough(PartitionAppend append) {
        return "min.insync.replicas=" + append.minInSyncReplicas() + ", in sync: " + leader.inSyncCount();
    }
}
