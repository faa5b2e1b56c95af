package io.braid.broker.fetch;

import io.braid.broker.shard.PartitionSnapshot;
import io.braid.broker.shard.replica.FetchInterest;
import io.braid.log.read.EpochEnd;
import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.protocol.Errors;

/**
 * One partition of a fetch session: where the client reads, what it was told last, and what the current round found.
 *
 * <p>Owned by the connection's event loop; {@link #onData} and {@link #onChange} come from the shard thread.
 */
final class FetchPartition implements FetchInterest {
    /** Counts as enough bytes to end any wait. */
    private static final int AT_ONCE = 1 << 30;

    static final int NO_SHARD = -1;

    private final FetchSession session;
    private final FetchKey key;
    private final AtomicBoolean signalled = new AtomicBoolean();

    // What the client asked for.
    private long fetchOffset;
    private int maxBytes;
    private int currentLeaderEpoch = -1;
    private int lastFetchedEpoch = -1;

    // What the client was told last; a session omits partitions without news.
    private long sentHighWatermark = -1;
    private long sentLastStable = -1;
    private long sentLogStart = -1;

    private FetchSource source = PartitionSource.INSTANCE;

    private boolean inReadyList;
    private int interestShard = NO_SHARD;

    // What the current round found.
    private Uuid topicId = Uuid.ZERO_UUID;
    private int shardId = NO_SHARD;
    private Errors error = Errors.NONE;
    private PartitionSnapshot snapshot;
    private int preferredReplica = ReplicaSelector.LEADER;
    private Optional<EpochEnd> divergence = Optional.empty();
    private FetchedRecords records = FetchedRecords.EMPTY;
    private long endOffset = -1;
    private boolean committed;
    private List<AbortedTransaction> aborted = List.of();

    FetchPartition(FetchSession session, FetchKey key) {
        this.session = session;
        this.key = key;
    }

    FetchKey key() {
        return key;
    }

    /** The client's wishes, from a request that names the partition. */
    void ask(long offset, int maximumBytes, int leaderEpoch, int fetchedEpoch) {
        fetchOffset = offset;
        maxBytes = maximumBytes;
        currentLeaderEpoch = leaderEpoch;
        lastFetchedEpoch = fetchedEpoch;
    }

    long fetchOffset() {
        return fetchOffset;
    }

    int maxBytes() {
        return maxBytes;
    }

    int currentLeaderEpoch() {
        return currentLeaderEpoch;
    }

    // ---- readiness

    boolean inReadyList() {
        return inReadyList;
    }

    void inReadyList(boolean is) {
        inReadyList = is;
    }

    /** Before a look at the shard: data that comes after it signals anew. */
    void armSignal() {
        signalled.set(false);
    }

    @Override
    public void onData(int bytes) {
        session.signal(signalled.compareAndSet(false, true) ? this : null, bytes);
    }

    @Override
    public void onChange() {
        onData(AT_ONCE);
    }

    int interestShard() {
        return interestShard;
    }

    void interestShard(int shard) {
        interestShard = shard;
    }

    // ---- one round

    /** Begins a round: where the partition is now, or why it is nowhere. */
    void locate(Uuid id, int shard, Errors why) {
        topicId = id;
        shardId = shard;
        error = why;
        snapshot = null;
        preferredReplica = ReplicaSelector.LEADER;
        divergence = Optional.empty();
        aborted = List.of();
    }

    FetchSource source() {
        return source;
    }

    void source(FetchSource current) {
        source = current;
    }

    /** Returns whether the source has more entries to scan, so that the client should fetch again immediately. */
    boolean hasUnscannedEntries() {
        return hasDataToRead() && source.hasUnscannedEntries();
    }

    /** Advances the client past the entries that the source skipped, if the client receives no records. */
    void addProgressBatch(ByteBufAllocator allocator) {
        if (hasDataToRead() && records.sizeInBytes() == 0) {
            records = source.progressBatch(allocator);
        }
    }

    /** The client is to read elsewhere from now on; it gets no records here. */
    void prefer(int replica) {
        preferredReplica = replica;
    }

    int preferredReplica() {
        return preferredReplica;
    }

    /**
     * The shard's answer. Shard thread, before the round evaluates.
     *
     * @param wantsCommitted the client reads committed transactions only
     */
    void found(PartitionSnapshot answer, boolean wantsCommitted) {
        snapshot = answer;
        committed = wantsCommitted;
        endOffset = answer.endOffset(wantsCommitted);
        error = source.seek(answer, fetchOffset);
        if (error == Errors.OFFSET_OUT_OF_RANGE && namesEpoch() && fetchOffset >= answer.logStartOffset()) {
            error = Errors.NONE; // the client is to hear where its last epoch ends
        }
    }

    /** Whether the client says which leader epoch its last record has; only a leader's log can tell that it is not the same. */
    private boolean namesEpoch() {
        return lastFetchedEpoch >= 0 && snapshot.leads();
    }

    /** Whether {@link #compareEpochs} finds the answer without a look at the disk. */
    boolean comparesEpochsAtOnce() {
        return error != Errors.NONE || !namesEpoch() || lastFetchedEpoch >= snapshot.leaderEpoch();
    }

    /**
     * Finds out whether the client's log differs from this one: then its last epoch ends here before the offset that it asks
     * for (KIP-595). May block.
     */
    void compareEpochs() throws IOException {
        if (error != Errors.NONE || !namesEpoch()) {
            return;
        }
        Optional<EpochEnd> end = snapshot.endOfEpoch(lastFetchedEpoch);
        if (end.isEmpty()) {
            error = Errors.OFFSET_OUT_OF_RANGE;
        } else if (end.get().endOffset() < fetchOffset) {
            divergence = end;
        }
    }

    /** Where the client's last epoch ends, if that is before what it asks for: it gets no records. */
    Optional<EpochEnd> divergence() {
        return divergence;
    }

    void fail(Errors why) {
        error = why;
    }

    Uuid topicId() {
        return topicId;
    }

    int shardId() {
        return shardId;
    }

    Errors error() {
        return error;
    }

    /** Null when the partition was not found. */
    PartitionSnapshot snapshot() {
        return snapshot;
    }

    boolean hasDataToRead() {
        return error == Errors.NONE && !isSentElsewhere() && snapshot.view().isPresent() && fetchOffset < endOffset;
    }

    /** First offset that the client may not see. */
    long endOffset() {
        return endOffset;
    }

    /** Lets the source lower the end offset. May block. */
    void resolveEndOffset() throws IOException {
        if (hasDataToRead()) {
            endOffset = source.endOffset(this);
        }
    }

    long highWatermark() {
        return source.highWatermark(this);
    }

    long lastStableOffset() {
        return source.lastStableOffset(this);
    }

    /** Whether the client has to be told which of the records are of aborted transactions. */
    boolean mayHaveAborted() {
        return committed && !snapshot.aborted().isEmpty();
    }

    /** The records that were read end before the offset: finds the aborted transactions that they belong to. */
    void recordsEndAt(long offset) {
        List<AbortedTransaction> found = new ArrayList<>();
        snapshot.aborted()
                .forEachIn(
                        fetchOffset,
                        offset,
                        (producerId, firstOffset) -> found.add(new AbortedTransaction()
                                .setProducerId(producerId)
                                .setFirstOffset(firstOffset)));
        aborted = found;
    }

    /** The aborted transactions of which there are records. */
    List<AbortedTransaction> aborted() {
        return aborted;
    }

    FetchedRecords records() {
        return records;
    }

    void records(FetchedRecords found) {
        records = found;
    }

    /** Gives the records away, to a response or to be released. */
    FetchedRecords takeRecords() {
        FetchedRecords taken = records;
        records = FetchedRecords.EMPTY;
        return taken;
    }

    /** Whether the client is to go on at another offset or replica. */
    boolean isSentElsewhere() {
        return preferredReplica != ReplicaSelector.LEADER || divergence.isPresent();
    }

    /** Whether an incremental response must name the partition although it brings no records. */
    boolean hasNews() {
        return error != Errors.NONE
                || isSentElsewhere()
                || highWatermark() != sentHighWatermark
                || lastStableOffset() != sentLastStable
                || snapshot.logStartOffset() != sentLogStart;
    }

    void told() {
        if (snapshot != null && error == Errors.NONE) {
            sentHighWatermark = highWatermark();
            sentLastStable = lastStableOffset();
            sentLogStart = snapshot.logStartOffset();
        } else {
            sentHighWatermark = -1; // an error carries no offsets, so the next successful response repeats them
        }
    }
}
