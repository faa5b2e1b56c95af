package io.braid.broker.group;

import io.braid.broker.coordinator.Computation;
import io.braid.broker.coordinator.CoordinatorMemory.Growth;
import io.braid.broker.coordinator.DecisionBuilder;
import io.braid.broker.coordinator.MemoryAccount;
import io.braid.broker.coordinator.Reply;
import io.braid.broker.group.record.GroupRecord;
import io.braid.broker.group.record.OffsetCommitted;
import io.braid.broker.group.record.OffsetRemoved;
import io.braid.broker.transaction.TransactionEnd;
import io.braid.image.ClusterImage;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;

/**
 * The inputs and outputs of one decision of a core.
 *
 * <p>{@link #write} applies a record immediately, so that later steps of the same decision see its effect. Owned by the
 * core's thread and used once; pass it down, but never store it.
 */
public final class DecisionContext extends DecisionBuilder<GroupRecord, GroupRequest> {
    /** The maximum length of a member id prefix, in characters. Each encodes to at most three bytes. */
    private static final int MAX_PREFIX = 10_000;

    /** The size of the records that one step of a long task may write. */
    private static final int STEP_BYTES = 1 << 20;

    private final GroupState state;
    /** Returns unique ids, and is the core's only source of randomness. */
    private final Supplier<Uuid> ids;

    private final EndedTransactions ended;
    private final Consumer<OffsetCommitted> commits;
    private int rebalances;

    public DecisionContext(
            GroupState state,
            ClusterImage image,
            long nowMs,
            Supplier<Uuid> ids,
            EndedTransactions ended,
            Consumer<OffsetCommitted> commits) {
        super(image, nowMs);
        this.state = state;
        this.ids = ids;
        this.ended = ended;
        this.commits = commits;
    }

    public Optional<Group> group(String groupId) {
        return state.group(groupId);
    }

    /** Returns whether the group exists or has committed offsets. */
    public boolean exists(String groupId) {
        return state.group(groupId).isPresent() || state.offsets(groupId) != null;
    }

    /** Returns whether an open transaction has committed offsets for the group. */
    public boolean hasPendingOffsets(String groupId) {
        return state.pending().has(groupId);
    }

    public GroupState state() {
        return state;
    }

    public ResumePoints resumePoints() {
        return state().resumePoints();
    }

    public MemoryAccount memory() {
        return state.memory();
    }

    /** Returns whether the user may add {@code moreBytes} of state to the group; see {@link MemoryAccount#admits}. */
    public boolean admits(String groupId, String user, long moreBytes, Growth growth) {
        return state.memory().admits(groupId, user, moreBytes, growth, nowMs());
    }

    /**
     * Returns a new member id in Kafka's format, {@code prefix-uuid}. The prefix is the client id or the instance id,
     * truncated so that the result fits in a protocol string.
     */
    public String newMemberId(String prefix) {
        int end = Math.min(prefix.length(), MAX_PREFIX);
        if (end < prefix.length() && Character.isLowSurrogate(prefix.charAt(end))) {
            end--; // do not split a surrogate pair
        }
        return prefix.substring(0, end) + "-" + newUuid();
    }

    /** Returns a new random id as a Java UUID. */
    public java.util.UUID newUuid() {
        var id = ids.get();
        return new java.util.UUID(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    /** Returns whether the producer's transaction with this stamp ended recently. */
    public boolean hasEnded(long producerId, long stamp) {
        return ended.has(producerId, stamp);
    }

    public void onTransactionEnded(TransactionEnd end) {
        ended.add(end.producerId(), end.stamp(), nowMs());
    }

    /** Applies the record and queues it for the log. */
    public void write(GroupRecord record) {
        write(record, "");
    }

    /** Like {@link #write(GroupRecord)}, with the id of the member that commits the record's offset, or "". */
    public void write(GroupRecord record, String memberId) {
        append(record);
        state.apply(record, memberId);
    }

    /** Queues a record for the log without applying it, because the state already contains it. */
    public void rewrite(GroupRecord record) {
        append(record);
    }

    /** Returns how many bytes of records a long task may write now: none while earlier steps wait for their commit. */
    long stepBytes() {
        return state.memory().queuedBytes() > STEP_BYTES ? 0 : STEP_BYTES;
    }

    /**
     * Writes an offset, after deleting the offsets of an earlier topic with the same name. Stored offsets get no
     * tombstones here, because there may be too many; applying the record drops them, also during replay.
     *
     * @param memberId the committing member, or ""
     */
    public void commitOffset(String memberId, OffsetCommitted record) {
        GroupOffsets offsets = state.offsets(record.groupId());
        if (offsets != null && !offsets.has(record.topic(), record.topicId())) {
            removeHeapOffsets(record.groupId(), record.topic());
        }
        write(record, memberId);
        commits.accept(record);
    }

    /** Deletes a group's committed offsets for a topic, unless they are in the store. */
    public void removeHeapOffsets(String groupId, String topic) {
        state.offsets(groupId)
                .forEachOnHeap(
                        topic, (name, id, partition, offset) -> write(new OffsetRemoved(groupId, name, id, partition)));
    }

    /** Like {@link #respond}, for a response that {@code reads} fills in, possibly on another thread. */
    public <R> void respondAfter(OffsetReads reads, Reply<R> to, R response) {
        if (reads.isComplete()) {
            respond(to, response);
            return;
        }
        BooleanSupplier task = reads.detach(memory().budgetBytes());
        compute(Computation.reading(
                () -> task.getAsBoolean()
                        ? GroupRequest.internal(later -> later.respond(to, response), to::fail)
                        : GroupRequest.internal(later -> later.fail(to, FetchOffsets.TOO_LARGE), to::fail),
                to::fail));
    }

    /** Counts a rebalance, which is a new generation or a new target assignment. */
    public void rebalanced() {
        rebalances++;
    }

    public int rebalances() {
        return rebalances;
    }
}
