package io.braid.broker.shard.replica;

import io.braid.controller.Command;
import io.braid.controller.ReplicaLog;
import io.braid.image.placement.ShardImage;
import io.braid.log.config.Durability;
import io.braid.log.config.FlushMode;
import io.braid.log.disk.LogFullException;
import io.braid.log.entry.AppliedEntries;
import io.braid.log.entry.EntryBatch;
import io.braid.log.retention.LogStartAdvance;
import io.braid.log.table.CopyNote;
import io.braid.log.table.EpochEndLsn;
import io.braid.log.table.EpochTable;
import io.braid.protocol.invariant.Invariants;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.CommandId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * The replica of one shard on one broker. As a leader, it validates batches, assigns offsets, appends, serves followers
 * and commits. As a follower, it appends the leader's entries. Without a role, it only keeps its log. A
 * <em>document</em> is a group of entries that is appended to the log in one write, and a <em>row</em> is a partition's
 * index in the shard's partition table.
 *
 * <p>This is a pure core without clocks, threads, sockets or files: time is a parameter, and responses are return
 * values. The caller invokes {@link #advanceCommit} after appends and fetches, as often as it wants to observe commits,
 * and {@link #tick} about ten times per second. An {@link IOException} other than {@link LogFullException} means that
 * the log is unusable, and the replica must not be used again. Owned by the shard thread.
 */
public final class ShardReplica {
    static final int NO_EPOCH = -1;
    /** The maximum number of transaction markers in one document; together they take about 1 MiB. */
    private static final int MAX_ENDS = 1 << 13;
    /** The staged size at which a document is appended even if more batches are waiting. */
    static final int MAX_DOCUMENT_BYTES = 1 << 20;

    private final int shardId;
    private final ReplicaConfig config;
    private final ShardStore store;
    private final BatchAdmission admission;
    private final BatchStaging staging;
    private final CommitState commit;
    private final RequiredFlush flush;
    private final FetchResponder responder;
    private final RejectedBatches rejected = new RejectedBatches();

    private AppendRule[] rules = {};
    private ShardAssignment assignment;
    /** Null unless this broker leads. */
    private LeaderState leader;
    /** Null unless this broker follows a leader. */
    private FollowerState follower;

    /** The LSN beyond which a leader does not commit; see {@link #holdCommits}. */
    private long commitLimit = Long.MAX_VALUE;

    private long appendedBatches;
    private long appendedRecords;
    private long appendedBytes;

    public ShardReplica(int shardId, ReplicaConfig config, ShardStore store, CommitListener listener) {
        this.shardId = shardId;
        this.config = config;
        this.store = store;
        this.admission = new BatchAdmission(this, store, rejected);
        this.staging = new BatchStaging(store, rejected);
        this.commit = new CommitState(store, listener);
        this.flush = new RequiredFlush(store);
        this.responder = new FetchResponder(shardId, store, flush);
    }

    /**
     * Applies an assignment, unless it is older than the current one. A new leader of a replicated, non-empty shard
     * appends its epoch start entry immediately. In an empty or unreplicated shard, that entry precedes the first
     * append.
     */
    public void assign(ShardAssignment newer, long nowMs) throws IOException {
        if (assignment != null && newer.version() < assignment.version()) {
            return;
        }
        if (assignment != null) {
            Invariants.checkOrder(assignment.leaderEpoch(), newer.leaderEpoch(), "leader epochs do not decrease");
            Invariants.check(
                    leader == null || newer.leader() == config.brokerId() || newer.leaderEpoch() > leader.leaderEpoch(),
                    "an epoch has one leader");
        }
        boolean held = assignment != null && assignment.replicated();
        // The commit LSN of a log whose entries have all expired does not advance until the next append.
        boolean startsCommitted = assignment == null && commit.known();
        assignment = newer;
        if (startsCommitted || (newer.replicated() && !held)) {
            commit.hold();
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

    /** Gives up any role, because the broker is shutting down or the log is unusable. */
    public void resign() {
        leader = null;
        follower = null;
        assignment = null;
    }

    private void lead(long nowMs) throws IOException {
        staging.watches().loseAll();
        if (assignment.leaderEpoch() > 0) {
            rejected.onChangeOfLeader(nowMs);
        }
        if (assignment.replicated() && store.nextLsn() > 0) {
            staging.startEpochIfNew(assignment.leaderEpoch());
        }
        long before = store.nextLsn();
        leader = new LeaderState(config, assignment, before + staging.entries().size(), nowMs);
        if (!staging.isEmpty()) {
            try {
                appendEntries(nowMs);
                // The entry commits those of earlier epochs, and a comparison of logs must still find it afterward.
                if (config.flush() == FlushMode.GROUP || flush.from(commit.commitLsn()) == FlushMode.GROUP) {
                    flush.requireAll();
                }
            } catch (LogFullException e) {
                // The epoch start entry will precede the first append that succeeds.
                leader = new LeaderState(config, assignment, before, nowMs);
            }
        }
        leader.onAcknowledged(before); // An earlier leader may have acknowledged any inherited entry.
    }

    private void follow() {
        boolean member = assignment.replica(config.brokerId()).isPresent();
        // While the ISR is empty, a replica may copy the last entries of another; see LogComparison.
        if (!member
                || (assignment.leader() == ShardImage.NO_LEADER
                        && !assignment.inSync().isEmpty())) {
            follower = null;
        } else if (follower == null || !follower.follows(assignment)) {
            follower = new FollowerState(assignment.leader(), assignment.leaderEpoch());
        }
    }

    public boolean leads() {
        return leader != null;
    }

    /** Returns whether this broker holds a replica that it does not lead. */
    public boolean isFollower() {
        return assignment != null
                && leader == null
                && assignment.replica(config.brokerId()).isPresent();
    }

    /** Returns whether this broker is an in-sync follower and so could become the next leader. */
    public boolean electable() {
        return isFollower() && assignment.inSync().contains(config.brokerId());
    }

    /** Returns the latest leader epoch that this replica knows, or -1. */
    public int leaderEpoch() {
        return assignment == null ? NO_EPOCH : assignment.leaderEpoch();
    }

    /**
     * Validates producers' batches, sets their offsets and leader epoch in place, and appends them. They form one document unless
     * it would be too large or a partition has several batches. Afterward each batch has an error, is in the log, or is
     * a duplicate with its original offsets.
     *
     * @throws IOException if some batches were not appended; each of those has an error
     */
    public void append(List<PartitionAppend> appends, long nowMs) throws IOException {
        long lsnBefore = store.nextLsn();
        int next = 0;
        try {
            while (next < appends.size()) {
                PartitionAppend append = appends.get(next);
                if (admit(append)) {
                    stage(append, nowMs);
                }
                next++;
            }
            appendStaged(nowMs);
            confirmRejections(appends, lsnBefore, nowMs);
        } catch (IOException | RuntimeException e) {
            appends.stream()
                    .filter(PartitionAppend::needsCurrentLeader)
                    .forEach(append -> append.fail(Errors.KAFKA_STORAGE_ERROR, e.getMessage()));
            while (next < appends.size()) {
                reject(appends.get(next++), Errors.KAFKA_STORAGE_ERROR, e.getMessage());
            }
            throw e;
        }
    }

    /**
     * Delays rejections until a new entry is committed, which proves that this broker still leads. A replaced leader
     * could otherwise reject a batch that its successor has stored, and the producer would resend it with a new sequence.
     */
    private void confirmRejections(List<PartitionAppend> appends, long lsnBefore, long nowMs) throws IOException {
        for (int i = 0; i < appends.size(); i++) {
            if (appends.get(i).needsCurrentLeader() && !leader.alone()) {
                if (store.nextLsn() == lsnBefore) {
                    staging.entries().addEpochStart(leader.leaderEpoch());
                    appendEntries(nowMs);
                }
                appends.get(i).appended(store.nextLsn());
            }
        }
    }

    /** Logs the use of a stream with a time to live, unless an earlier entry covers it. */
    private void renewStream(PartitionAppend append, long nowMs) throws IOException {
        if (append.conditions().stream().renews(store.partitions().stream(findOrAdd(append)))) {
            Uuid id = append.topicId();
            long note = CopyNote.ofStreamUse(append.conditions().stream().renewedUntilMs());
            appendStaged(nowMs);
            appendAlone(
                    entries -> entries.addCopyNote(
                            id.getMostSignificantBits(),
                            id.getLeastSignificantBits(),
                            append.partition(),
                            leader.leaderEpoch(),
                            note),
                    nowMs);
        }
    }

    private void stage(PartitionAppend append, long nowMs) throws IOException {
        boolean hasTtl = append.conditions().stream().ttlMs() >= 0;
        if (hasTtl) {
            renewStream(append, nowMs);
        }
        if (append.conditions().stream().change().isQuery()) {
            int known = find(append.topicId(), append.partition());
            if (CommandId.isCommand(append.producerId())) {
                appendStaged(nowMs);
                CommandCheck.query(append, known, store);
                return;
            }
            boolean committed = !hasTtl && settled() && (known < 0 || !commit.holds(known));
            staging.describeStream(append, known, committed ? 0 : store.nextLsn());
            return;
        }
        int row = findOrAdd(append);
        if (staging.entries().bytes() > MAX_DOCUMENT_BYTES || staging.has(row)) {
            appendStaged(nowMs);
        }
        for (AppendRule rule : rules) {
            rule.beforeBatch(append, row, nowMs);
        }
        staging.stage(append, row, leader.leaderEpoch(), partitionEpoch(row));
    }

    private int partitionEpoch(int row) {
        int epoch = leader.leaderEpoch();
        for (AppendRule rule : rules) {
            epoch += rule.epochOffset(row);
        }
        return epoch;
    }

    /**
     * Watches the keys of a conditional append on a leader, and returns whether a lookup in the committed log can decide
     * the condition now. Otherwise it can once {@link #nextLsn} is committed.
     *
     * @param row the partition's row, or -1 if it is not cached and therefore has no uncommitted entries
     */
    public boolean watchKeys(PartitionAppend append, int row) {
        long end = row < 0 ? 0 : store.partitions().nextOffset(row);
        boolean decidable = settled();
        for (KeyCheck key : append.conditions().keys()) {
            key.watchWith(staging.watches().watch(append, key.hash(), end));
            decidable &= row < 0 || !key.mayHaveRecordFrom(highWatermark(row), end);
        }
        return decidable;
    }

    ShardStore store() {
        return store;
    }

    BatchStaging staging() {
        return staging;
    }

    CommitState commitState() {
        return commit;
    }

    void countAppended(int batches, long records, long bytes) {
        appendedBatches += batches;
        appendedRecords += records;
        appendedBytes += bytes;
    }

    /** See {@link BatchAdmission#admit}. */
    boolean admit(PartitionAppend append) {
        return admission.admit(append, leader);
    }

    /** Rejects a batch with a retriable error. Its producer is expected to resend it. Does not wait for rows. */
    public void reject(PartitionAppend append, Errors error, String message) {
        admission.reject(append, error, message);
    }

    /** Sets the rules of the features, which apply in this order. */
    public void useRules(AppendRule... all) {
        rules = all.clone();
    }

    /** See {@link AppendRule#isWritable}. */
    public boolean isWritable(Uuid topicId, int partition) {
        for (AppendRule rule : rules) {
            if (!rule.isWritable(topicId, partition)) {
                return false;
            }
        }
        return true;
    }

    /** Limits the transactions that {@link #append} opens. */
    public void limitTransactions(OpenTransactionLimit.Account limit) {
        staging.limitTransactions(limit);
    }

    /**
     * Records that an earlier replica on this broker led in the current epoch. One of its proposals may still add any
     * replica to the ISR.
     */
    public void onEpochResumed() {
        if (leader != null) {
            leader.onResumed();
        }
    }

    /** Records that batches for this shard were rejected without a call to {@link #reject}. */
    public void onBatchesDropped() {
        rejected.invalidateProbes();
    }

    private int findOrAdd(PartitionAppend append) {
        Uuid id = append.topicId();
        return store.partitions()
                .findOrAdd(id.getMostSignificantBits(), id.getLeastSignificantBits(), append.partition());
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
        for (int i = 0; i < appends.size(); i++) {
            PartitionAppend append = appends.get(i);
            long records = append.endOffsetFrom(0);
            appendedRecords += records;
            flush.onRecords(records, append.durability());
        }
        boolean committed = commitImmediately(false);
        long after = store.nextLsn();
        for (int i = 0; i < appends.size(); i++) {
            PartitionAppend append = appends.get(i);
            int size = append.batch().remaining();
            append.appended(after);
            if (committed) {
                commit.onCommittedImmediately(append.row(), size);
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

    /** Returns the number of batches that {@link #append} has appended. */
    public long appendedBatches() {
        return appendedBatches;
    }

    /** Returns the number of records in those batches, based on their offsets. */
    public long appendedRecords() {
        return appendedRecords;
    }

    /** Returns the size of those batches in the log. */
    public long appendedBytes() {
        return appendedBytes;
    }

    /** Appends an entry that moves a partition's log start offset. It takes effect when it is committed. */
    public void appendLogStart(Uuid topicId, int partition, long newLogStart, long nowMs) throws IOException {
        LogStartAdvance advance = new LogStartAdvance(
                topicId.getMostSignificantBits(), topicId.getLeastSignificantBits(), partition, newLogStart);
        appendLogStarts(List.of(advance), false, nowMs);
    }

    /**
     * Like {@link #appendLogStart}, for one or more different partitions in one document.
     *
     * @param packed whether to use a single entry
     */
    public void appendLogStarts(List<LogStartAdvance> advances, boolean packed, long nowMs) throws IOException {
        int[] rows = new int[advances.size()];
        long[] from = new long[rows.length];
        for (int i = 0; i < rows.length; i++) {
            LogStartAdvance one = advances.get(i);
            rows[i] = store.partitions().find(one.topicIdMsb(), one.topicIdLsb(), one.partition());
            from[i] = rows[i] < 0 ? 0 : store.partitions().logStartOffset(rows[i]);
        }
        staging.startEpochIfNew(leader.leaderEpoch());
        LogStartAdvance.addTo(staging.entries(), advances, leader.leaderEpoch(), packed);
        appendEntries(nowMs);
        for (int i = 0; i < rows.length; i++) {
            if (rows[i] >= 0) {
                long lsn = store.nextLsn() - (packed ? 1 : rows.length - i);
                commit.onLogStart(lsn, rows[i], from[i], advances.get(i).newLogStart());
            }
        }
        commitImmediately(flushesControlEntries());
    }

    /** Appends an entry that concerns no partition, as a document of its own. */
    public void appendAlone(Consumer<EntryBatch> entry, long nowMs) throws IOException {
        staging.startEpochIfNew(leader.leaderEpoch());
        if (!staging.isEmpty()) {
            appendEntries(nowMs);
        }
        entry.accept(staging.entries());
        appendEntries(nowMs);
        commitImmediately(flushesControlEntries());
    }

    /** Appends an entry that deletes a topic's data from this shard. It takes effect when it is committed. */
    public void appendTopicDeleted(Uuid topicId, long nowMs) throws IOException {
        staging.startEpochIfNew(leader.leaderEpoch());
        staging.entries()
                .addTopicDeleted(
                        topicId.getMostSignificantBits(), topicId.getLeastSignificantBits(), leader.leaderEpoch());
        CommitState.Deletion deletion =
                commit.deletion(store.nextLsn() + staging.entries().size() - 1, topicId);
        appendEntries(nowMs);
        commit.onDeletion(deletion);
        commitImmediately(flushesControlEntries());
    }

    /**
     * Appends the staged batches, and then a copy of a small batch, such as a transaction marker, to each row's partition.
     * A large number of copies spans several documents, so a failure may leave some partitions without one.
     *
     * @param flushed whether the replicas must fsync the copies before they are committed
     */
    public void appendToEach(int[] rows, ByteBuffer template, boolean flushed, long nowMs) throws IOException {
        appendStaged(nowMs);
        for (int from = 0; from < rows.length; from += MAX_ENDS) {
            appendToEach(rows, from, Math.min(rows.length, from + MAX_ENDS), template, flushed, nowMs);
        }
    }

    private void appendToEach(int[] rows, int from, int to, ByteBuffer template, boolean flushed, long nowMs)
            throws IOException {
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
            BatchHeader.setLeaderEpoch(batches, at, partitionEpoch(rows[i]));
            staging.entries().addBatch(rows[i], leader.leaderEpoch(), batches.slice(at, size));
        }
        appendEntries(nowMs);
        boolean committed = commitImmediately(flushed);
        for (int i = 0; i < offsets.length; i++) {
            if (committed) {
                commit.onCommittedImmediately(rows[from + i], CommitListener.ENOUGH_BYTES);
            } else {
                long end = BatchHeader.lastOffset(batches, i * size) + 1;
                commit.onBatch(staging.entries().lsn(others + i), rows[from + i], offsets[i], end, size);
            }
        }
    }

    /** Returns whether the topic's deletion is in the log but not yet committed. */
    public boolean isDying(Uuid topicId) {
        return commit.isDying(topicId);
    }

    /**
     * Commits the entries that every committed or proposed ISR member has acknowledged, including this leader.
     *
     * @return whether the commit LSN advanced on a leader; on a follower, {@link #apply} advances it
     */
    public boolean advanceCommit() {
        return leader != null && commit.advance(Math.min(commitLimit, leader.safeLsn(ownLsn())));
    }

    /** Keeps later entries uncommitted until {@link #releaseCommits}. Returns false if commits are already held. */
    public boolean holdCommits() {
        if (holdsCommits()) {
            return false;
        }
        commitLimit = store.nextLsn();
        return true;
    }

    public void releaseCommits() {
        commitLimit = Long.MAX_VALUE;
    }

    private boolean holdsCommits() {
        return commitLimit != Long.MAX_VALUE;
    }

    /**
     * Returns, on a leader, the replicas that must have an entry before it is committed. The array is replaced when
     * they change.
     */
    public int[] awaited() {
        return leader.awaited();
    }

    /** Returns the LSN below which all entries are committed. */
    public long commitLsn() {
        return commit.commitLsn();
    }

    public long nextLsn() {
        return store.nextLsn();
    }

    /** Returns the LSN below which this broker's entries are as durable as their writes require. */
    public long ownLsn() {
        return flush.ackLsn();
    }

    /** Returns whether any entry still needs an fsync on this broker. */
    public boolean awaitsFlush() {
        return ownLsn() < store.nextLsn();
    }

    /** Returns the partition's high watermark, or its log start offset while {@link #highWatermarksKnown} is false. */
    public long highWatermark(int row) {
        return commit.highWatermark(row);
    }

    /** Visits the row of each partition that has uncommitted entries, at least once. */
    public void forEachUncommitted(IntConsumer row) {
        commit.forEachUncommitted(row);
    }

    /** Returns the first offset that read_committed consumers may not see. */
    public long lastStableOffset(int row) {
        return Math.max(logStartOffset(row), store.transactions().lastStableOffset(row, highWatermark(row)));
    }

    /** Returns the first offset that consumers see. */
    public long logStartOffset(int row) {
        return commit.logStartOffset(row);
    }

    /**
     * Returns the LSN below which entries may contain records that {@link #logStarts} hides. It increases whenever a
     * change of a log start offset becomes visible.
     */
    public long logStartsTakenBelow() {
        return commit.logStartsTakenBelow();
    }

    /** Returns a snapshot of all log start offsets that any thread can use. */
    public LogStarts logStarts() {
        return commit.logStarts();
    }

    /** Returns false until every entry found when the log was opened is known to be committed or is truncated. */
    public boolean highWatermarksKnown() {
        return commit.known();
    }

    /**
     * Returns whether this leader knows everything that earlier leaders committed (KIP-207). Until then, its high
     * watermarks may be lower than those that clients have seen.
     */
    public boolean settled() {
        return leader != null && commit.known() && commit.commitLsn() >= leader.epochStartLsn();
    }

    /** Records that the entries below an LSN are acknowledged before their commit, so that this leader does not abandon them. */
    public void onAcknowledged(long lsn) {
        if (leader != null) {
            leader.onAcknowledged(lsn);
        }
    }

    /** Completes a committed acks=all append, and fails it if the ISR has shrunk below its minimum. */
    public void complete(PartitionAppend append) {
        if (append.error() == Errors.NONE && leader != null && !leader.hasEnoughInSync(append.durability())) {
            append.fail(Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND, BatchAdmission.notEnough(append, leader));
        }
    }

    /** Returns whether this broker leads and the ISR satisfies {@code min.insync.replicas}. */
    public boolean hasEnoughInSync(Durability durability) {
        return leader != null && leader.hasEnoughInSync(durability);
    }

    /** Returns whether this broker leads and every assigned replica is in the ISR. */
    public boolean allInSync() {
        return leader != null && leader.inSyncCount() == assignment.replicas().size();
    }

    /** Returns whether this replica leads a shard without other replicas. */
    public boolean isSole() {
        return leader != null && assignment.replicas().size() == 1;
    }

    /** Returns whether the partition must keep its row number, because it has uncommitted entries. */
    public boolean holds(int row) {
        return commit.holds(row);
    }

    /** Returns the partition's row, or -1 if it has no data in this shard. */
    public int find(Uuid topicId, int partition) {
        return store.partitions().find(topicId.getMostSignificantBits(), topicId.getLeastSignificantBits(), partition);
    }

    /**
     * Returns the LSN below which entries are committed and on every ISR member, so that no eligible replica will fetch
     * them again. A follower uses the commit LSN from its leader, because every member has those entries.
     */
    public long rewriteBelowLsn() {
        return leader == null ? commit.commitLsn() : Math.min(commit.commitLsn(), leader.safeLsn(store.nextLsn()));
    }

    /** See {@link LeaderState#awaitsFollowers}. */
    public boolean awaitsFollowers(long electedAfterMs) {
        return leader != null && leader.awaitsFollowers(electedAfterMs);
    }

    /** Records a follower's position. A fetch that {@link #respond} rejects, or that diverges, is ignored. */
    public void onFetch(ReplicaFetch fetch, long nowMs) {
        if (leader != null && responder.matches(leader, assignment, fetch)) {
            leader.onFetch(fetch, store.nextLsn(), nowMs);
        }
    }

    /** Returns the response to a fetch, without entries. {@link #hasEntriesFor} determines whether to add them. */
    public FetchResult respond(ReplicaFetch fetch) {
        return responder.respond(leader, assignment, commit.commitLsn(), fetch);
    }

    /** Returns false if this leader no longer counts the position of a fetch that {@link #onFetch} has recorded. */
    public boolean tracks(ReplicaFetch fetch) {
        return leader == null || leader.matched(fetch);
    }

    /** Returns whether the response should include the entries from {@code fetchLsn} on. */
    public boolean hasEntriesFor(ReplicaFetch fetch, FetchResult response) {
        return responder.hasEntriesFor(fetch, response);
    }

    /** Advances time, and marks the followers that have all entries as caught up. */
    public void tick(long nowMs) {
        rejected.tick(nowMs);
        if (leader != null) {
            leader.tick(store.nextLsn(), nowMs);
        }
    }

    /**
     * Returns the next ISR change, if one is due. The caller submits it and passes the result to
     * {@link #onProposalResult}; no other change is proposed until then.
     */
    public Optional<Command.AlterShard> proposal(long nowMs) {
        return leader == null ? Optional.empty() : leader.proposal(commit.commitLsn(), store.nextLsn(), nowMs);
    }

    /**
     * Handles the result of a proposal.
     *
     * @param error the result, or REQUEST_TIMED_OUT if the outcome is unknown
     */
    public void onProposalResult(Command.AlterShard command, Errors error, long nowMs) {
        if (leader != null && command.leaderEpoch() == leader.leaderEpoch()) {
            leader.onProposalResult(command, error, nowMs);
        }
    }

    /**
     * Describes the log for a {@link LogComparison}. Returns empty unless the ISR is empty. The winner becomes the only ISR
     * member, so a log must first be as durable as its writes require.
     */
    public Optional<ReplicaLog> describeLog(boolean hasGap) {
        if (assignment == null || !assignment.inSync().isEmpty() || awaitsFlush()) {
            return Optional.empty();
        }
        EpochTable table = store.epochs();
        List<ReplicaLog.Epoch> epochs = IntStream.iterate(table.size() - 1, i -> i >= 0, i -> i - 1)
                .limit(ReplicaLog.MAX_EPOCHS)
                .map(table::epoch)
                .mapToObj(epoch -> new ReplicaLog.Epoch(epoch, table.endLsn(epoch, store.nextLsn())))
                .toList();
        return assignment
                .replica(config.brokerId())
                .map(self -> new ReplicaLog(self.brokerId(), self.brokerEpoch(), assignment.version(), epochs, hasGap));
    }

    /**
     * Returns this follower's fetch position. The error is OFFSET_OUT_OF_RANGE if the leader lacks committed entries,
     * after a forced election, in which case the entire log must be replaced with a snapshot.
     */
    public FollowerPosition position() {
        if (!isFollower()) {
            return FollowerPosition.failed(shardId, Errors.NOT_LEADER_OR_FOLLOWER);
        }
        boolean copies = follower != null && follower.beyondRepair();
        return new FollowerPosition(
                shardId,
                refusesLeader() ? Errors.KAFKA_STORAGE_ERROR : copies ? Errors.OFFSET_OUT_OF_RANGE : Errors.NONE,
                assignment.leader(),
                assignment.leaderEpoch(),
                store.nextLsn(),
                store.epochs().latestEpoch(),
                ownLsn());
    }

    /**
     * Applies a leader's response: truncates the log, or appends entries and records the commit LSN. Errors, responses
     * from another epoch, and entries that do not start at the end of the log are dropped. Takes ownership of the
     * entries. Responses to one incarnation's fetches must not be passed to another incarnation.
     *
     * @return whether the log was truncated, which may renumber the partition rows
     * @throws io.braid.log.entry.CorruptRunException if the entries are corrupt; nothing was appended, so fetch
     *     them again
     * @throws LogFullException if the disk is full; nothing was appended, so fetch them again later
     */
    public boolean apply(FetchResult response, long nowMs) throws IOException {
        boolean meant =
                follower != null && response.error() == Errors.NONE && response.leaderEpoch() == follower.leaderEpoch();
        if (meant && response.divergence().isPresent()) {
            response.entries().release();
            return !follower.matched() && truncate(response.divergence().get(), nowMs);
        }
        if (!meant || response.entries().firstLsn() != store.nextLsn()) {
            response.entries().release();
            return false;
        }
        follower.onMatched();
        if (!response.entries().isEmpty()) {
            store.appendReplicated(response.entries(), nowMs, new ReplicatedEntries());
            if (response.flush().orElse(config.flush()) == FlushMode.GROUP) {
                flush.requireAll();
            }
        }
        commit.advance(Math.min(response.commitLsn(), store.nextLsn()));
        return false;
    }

    /**
     * Returns whether this replica must keep its log instead of one that ends at an LSN. Only an election that was forced
     * after its last entry can make it discard committed entries.
     */
    public boolean mustKeep(long lsn) {
        return lsn < Math.min(store.nextLsn(), provenCommitLsn())
                && (assignment == null
                        || assignment.forcedEpoch() <= store.epochs().latestEpoch());
    }

    /** Deleted entries count as committed. However, a lost segment with only the start of an epoch also looks deleted. */
    public long provenCommitLsn() {
        long last = store.nextLsn() - 1;
        boolean doubtful = store.startLsn() > last && store.epochs().latestStartLsn() == last;
        return Math.max(doubtful ? last : commit.commitLsn(), store.markedCommitLsn());
    }

    /** Returns whether this follower has stopped following in this epoch, because it {@link #mustKeep} its log. */
    public boolean refusesLeader() {
        return follower != null && follower.refuses();
    }

    /** Returns the LSN from which this log differs from the leader's. */
    public long truncationPoint(EpochEndLsn leaders) {
        return FollowerState.truncationPoint(leaders, store.epochs(), store.nextLsn());
    }

    private boolean truncate(EpochEndLsn leaders, long nowMs) throws IOException {
        long lsn = truncationPoint(leaders);
        if (lsn >= store.nextLsn()) {
            return false;
        }
        if (mustKeep(lsn)) {
            follower.onRefused();
            return false;
        }
        if (lsn < Math.max(commit.commitLsn(), store.archiveAppliedLsn()) || !store.canReplayTo(lsn)) {
            follower.onBeyondRepair();
            return false;
        }
        commit.truncate(lsn, nowMs);
        flush.onTruncated();
        return true;
    }

    /** Tracks the entries that were replicated from the leader. */
    private final class ReplicatedEntries implements AppliedEntries {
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

    /** Appends the staged entries, which assigns their LSNs. */
    private void appendEntries(long nowMs) throws IOException {
        Invariants.check(leader != null, "only a leader creates entries");
        try {
            store.append(staging.entries(), nowMs);
        } finally {
            staging.entriesDone();
        }
    }

    /** Returns whether entries without a topic's {@link Durability}, such as deletions, need an fsync. */
    boolean flushesControlEntries() {
        return config.flush() == FlushMode.GROUP;
    }

    /**
     * Commits the appended entries immediately if they need neither an fsync nor other replicas, and returns whether it
     * did.
     *
     * @param flushed whether the replicas must fsync them
     */
    boolean commitImmediately(boolean flushed) {
        if (flushed) {
            flush.requireAll();
        }
        if (!leader.alone() || commit.hasTail() || holdsCommits() || awaitsFlush()) {
            return false;
        }
        commit.advance(store.nextLsn());
        return true;
    }
}
