package io.braid.broker.fetch;

import io.braid.broker.handler.DataSignal;
import io.braid.broker.shard.ResolvedPartition;
import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.broker.shard.replica.FetchInterest;
import io.braid.image.TopicImage;
import io.braid.log.read.EpochEnd;
import io.braid.protocol.fetch.FetchKey;
import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.protocol.Errors;

/**
 * One partition of a fetch session: the client's position, the offsets last sent to it, and the result of the current
 * {@link FetchRound}.
 *
 * <p>Owned by the connection's event loop. The shard thread calls {@link #onData} and {@link #onChange}.
 */
final class FetchPartition extends ResolvedPartition implements FetchInterest {
    private final FetchSession session;
    private final FetchKey key;
    private final AtomicBoolean signalled = new AtomicBoolean();

    // The parameters from the client's request.
    private long fetchOffset;
    private int maxBytes;
    private int currentLeaderEpoch = -1;
    private int lastFetchedEpoch = -1;

    // The offsets last sent to the client. An incremental response omits unchanged partitions.
    private long sentHighWatermark = -1;
    private long sentLastStable = -1;
    private long sentLogStart = -1;

    private FetchSource source = StoredPartitionSource.INSTANCE;

    private boolean inReadyList;

    /** Whether the partition got records the last time that it was considered for a response. */
    private boolean served;

    /** The topic that is registered in this partition's place and can store it, or null. */
    private PackedTopic packedTopic;

    // The registration with a shard. The shard thread reads interestShard, to skip a registration that was canceled.
    private volatile int interestShard = NO_SHARD;
    private Uuid interestTopic;
    private int interestStoredAs;

    // The result of the current round.
    private Errors error = Errors.NONE;
    /** Describes the corrupt batch that caused the error, or is null. */
    private String corruption;

    private PartitionSnapshot snapshot;
    private int preferredReplica = ReplicaSelector.LEADER;
    private Optional<EpochEnd> divergence = Optional.empty();
    private FetchedRecords records = FetchedRecords.EMPTY;
    private long endOffset = -1;
    private boolean committed;
    private List<AbortedTransaction> aborted = List.of();
    private CompletableFuture<Void> download;
    private boolean storeFailed;

    FetchPartition(FetchSession session, FetchKey key) {
        super(key.partition());
        this.session = session;
        this.key = key;
    }

    FetchKey key() {
        return key;
    }

    /** Stores the parameters from a request that lists this partition. */
    void update(long offset, int maximumBytes, int leaderEpoch, int fetchedEpoch) {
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

    int lastFetchedEpoch() {
        return lastFetchedEpoch;
    }

    boolean served() {
        return served;
    }

    void served(boolean hadRecords) {
        served = hadRecords;
    }

    PackedTopic packedTopic() {
        return packedTopic;
    }

    /** Returns the object that the shard signals. */
    FetchInterest interest() {
        return packedTopic == null ? this : packedTopic;
    }

    /** Makes the topic this partition's interest. The partition must not be registered by itself. */
    void registerThrough(PackedTopic topic) {
        packedTopic = topic;
        interestTopic = topic.id();
        interestStoredAs = key.partition();
        interestShard = topic.shardOf(key.partition());
    }

    void leavePackedTopic() {
        packedTopic = null;
    }

    /**
     * Returns whether the session may pack this partition after a round. It may not if the partition stays ready without
     * ending a wait, because a backlog of such partitions would make the client poll without a pause.
     */
    boolean isPackable() {
        return fetchOffset >= 0 && shardId() != NO_SHARD && download == null && !storeFailed;
    }

    /** Releases the snapshot, which refers to the partition's state and to the log's segments. */
    void dropSnapshot() {
        snapshot = null;
        aborted = List.of();
    }

    boolean inReadyList() {
        return inReadyList;
    }

    void inReadyList(boolean is) {
        inReadyList = is;
    }

    /** Re-enables signals. Call before taking a snapshot, so that data appended afterward signals again. */
    void armSignal() {
        signalled.set(false);
    }

    @Override
    public void onData(int bytes) {
        session.signal(signalled.compareAndSet(false, true) ? this : null, bytes);
    }

    @Override
    public void onChange() {
        onData(DataSignal.WAKE_IMMEDIATELY);
    }

    int interestShard() {
        return interestShard;
    }

    /** Returns the topic of the registration, which {@link #topicId} no longer names after an error. */
    Uuid interestTopic() {
        return interestTopic;
    }

    /** Records that the current pass registers this partition with its shard. */
    void onRegistering() {
        interestStoredAs = storedAs();
        if (interestShard != shardId() || !topicId().equals(interestTopic)) {
            interestTopic = topicId();
            interestShard = shardId();
        }
    }

    int interestStoredAs() {
        return interestStoredAs;
    }

    /** Returns whether the partition is still registered at a location that it has left. */
    boolean isRegisteredElsewhere() {
        return interestShard != NO_SHARD
                && (interestShard != shardId()
                        || interestStoredAs != storedAs()
                        || (packedTopic != null && !topicId().equals(interestTopic)));
    }

    void onUnregistering() {
        interestShard = NO_SHARD;
    }

    /** Starts a pass with the error that explains why the partition has no shard. */
    void reject(Uuid id, Errors cause) {
        unresolve(id);
        startPass(cause);
    }

    private void startPass(Errors cause) {
        error = cause;
        snapshot = null;
        download = null;
        storeFailed = false;
        preferredReplica = ReplicaSelector.LEADER;
        divergence = Optional.empty();
        aborted = List.of();
    }

    /** Starts a pass with the partition's current home. */
    void locate(TopicImage topic, Uuid id) {
        resolve(topic, id);
        startPass(Errors.NONE);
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

    /** Redirects the client to another replica. It receives no records from this broker. */
    void prefer(int replica) {
        preferredReplica = replica;
    }

    int preferredReplica() {
        return preferredReplica;
    }

    /**
     * Stores the shard's snapshot. Called on the shard thread or a reader thread before the round evaluates it.
     *
     * @param wantsCommitted whether the client uses {@code read_committed}
     */
    void onSnapshot(PartitionSnapshot current, boolean wantsCommitted) {
        snapshot = current;
        committed = wantsCommitted;
        endOffset = current.endOffset(wantsCommitted);
        error = source.seek(current, fetchOffset);
        if (error == Errors.OFFSET_OUT_OF_RANGE && checksDivergence() && fetchOffset >= current.logStartOffset()) {
            error = Errors.NONE; // the response will report the diverging epoch instead
        }
    }

    /**
     * Returns whether the client sent its last fetched epoch and this is the leader, which alone detects divergence.
     */
    private boolean checksDivergence() {
        return lastFetchedEpoch >= 0 && snapshot.leads();
    }

    /** Returns whether {@link #compareEpochs} can finish without reading from disk. */
    boolean comparesEpochsInMemory() {
        return error != Errors.NONE || !checksDivergence() || lastFetchedEpoch >= snapshot.leaderEpoch();
    }

    /**
     * Detects whether the client's log has diverged, that is, whether its last fetched epoch ends before its fetch
     * offset (KIP-595). May block.
     */
    void compareEpochs() throws IOException {
        if (error != Errors.NONE || !checksDivergence()) {
            return;
        }
        Optional<EpochEnd> end = snapshot.endOfEpoch(lastFetchedEpoch);
        if (end.isEmpty()) {
            error = Errors.OFFSET_OUT_OF_RANGE;
        } else if (end.get().endOffset() < fetchOffset) {
            divergence = end;
        }
    }

    /** Returns the end of the client's last fetched epoch if its log has diverged, in which case it gets no records. */
    Optional<EpochEnd> divergence() {
        return divergence;
    }

    /** Returns whether the client must change its position because this leader's log ends before it. */
    boolean isAheadOfLog() {
        return error == Errors.OFFSET_OUT_OF_RANGE
                ? fetchOffset > snapshot.logEndOffset() || lastFetchedEpoch > snapshot.leaderEpoch()
                : divergence.isPresent();
    }

    void fail(Errors cause) {
        error = cause;
        divergence = Optional.empty();
    }

    /** Returns the download from the object store that the records wait for, or null. */
    CompletableFuture<Void> download() {
        return download;
    }

    void onDownloading(CompletableFuture<Void> loaded) {
        download = loaded;
    }

    void onCorrupt(String description) {
        fail(Errors.KAFKA_STORAGE_ERROR);
        corruption = description;
    }

    /** Returns the description of a corrupt batch once, for the response. */
    Optional<String> takeCorruption() {
        Optional<String> taken = Optional.ofNullable(corruption).filter(text -> error == Errors.KAFKA_STORAGE_ERROR);
        corruption = null;
        return taken;
    }

    void onStoreFailed() {
        error = Errors.KAFKA_STORAGE_ERROR;
        storeFailed = true;
    }

    boolean hasStoreFailed() {
        return storeFailed;
    }

    Errors error() {
        return error;
    }

    /** Returns the snapshot from the shard, or null if the partition was not found. */
    PartitionSnapshot snapshot() {
        return snapshot;
    }

    boolean hasDataToRead() {
        return error == Errors.NONE && !isRedirected() && snapshot.view().isPresent() && fetchOffset < endOffset;
    }

    /** Returns the offset at which the records that the client may read end (exclusive). */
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

    long logStartOffset() {
        return source.logStartOffset(this);
    }

    long lastGivenUp() {
        return snapshot.view().isPresent() ? snapshot.view().get().lastGivenUp() : -1;
    }

    long lastStableOffset() {
        return source.lastStableOffset(this);
    }

    /** Returns whether the client uses {@code read_committed}. */
    boolean readsCommitted() {
        return committed;
    }

    /**
     * Collects the aborted transactions between the fetch offset and {@code offset}, where the records that were read
     * end.
     */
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

    /** Returns the aborted transactions that overlap the records. */
    List<AbortedTransaction> aborted() {
        return aborted;
    }

    FetchedRecords records() {
        return records;
    }

    void records(FetchedRecords found) {
        records = found;
    }

    /** Transfers ownership of the records to the caller, which must send or release them. */
    FetchedRecords takeRecords() {
        FetchedRecords taken = records;
        records = FetchedRecords.EMPTY;
        return taken;
    }

    /** Returns whether the client must continue at another offset or on another replica. */
    boolean isRedirected() {
        return preferredReplica != ReplicaSelector.LEADER || divergence.isPresent();
    }

    /** Returns whether an incremental response must include this partition even without records. */
    boolean hasChanges() {
        return error != Errors.NONE
                || isRedirected()
                || highWatermark() != sentHighWatermark
                || lastStableOffset() != sentLastStable
                || logStartOffset() != sentLogStart;
    }

    void markSent() {
        if (snapshot != null && error == Errors.NONE) {
            sentHighWatermark = highWatermark();
            sentLastStable = lastStableOffset();
            sentLogStart = logStartOffset();
        } else {
            sentHighWatermark = -1; // an error carries no offsets, so the next successful response repeats them
        }
    }
}
