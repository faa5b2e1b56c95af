package io.braid.broker.group;

import io.braid.broker.coordinator.Answer;
import io.braid.broker.coordinator.Computation;
import io.braid.broker.coordinator.CoordinatorMemory.Growth;
import io.braid.broker.coordinator.Decision;
import io.braid.broker.coordinator.MemoryAccount;
import io.braid.broker.coordinator.Reply;
import io.braid.broker.transaction.TransactionEnd;
import io.braid.image.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/**
 * One decision of a core in the making: what is known, and what comes of it.
 *
 * <p>A record that is {@link #write written} is applied at once, so that later steps of the same turn see its effect. Owned
 * by the core's thread and used once; hand it down, never keep it.
 */
public final class Turn {
    /** In characters, of three bytes at most. */
    private static final int MAX_PREFIX = 10_000;

    private final GroupState state;
    private final ClusterImage image;
    private final long nowMs;
    private final GroupIds ids;
    private final EndedTransactions ended;
    private final List<GroupRecord> records = new ArrayList<>();
    private final List<Answer<?>> answers = new ArrayList<>();
    private final List<Computation<GroupRequest>> computations = new ArrayList<>();
    private int rebalances;

    Turn(GroupState state, ClusterImage image, long nowMs, GroupIds ids, EndedTransactions ended) {
        this.state = state;
        this.image = image;
        this.nowMs = nowMs;
        this.ids = ids;
        this.ended = ended;
    }

    // ---- what is known

    /** Milliseconds since 1970; never goes back from one turn of a core to the next. */
    public long nowMs() {
        return nowMs;
    }

    /** The cluster's metadata: topics, their partitions and racks, settings of groups. */
    public ClusterImage image() {
        return image;
    }

    public Optional<Group> group(String groupId) {
        return state.group(groupId);
    }

    /** Whether there is a group with that id, or there are offsets of one. */
    public boolean exists(String groupId) {
        return state.group(groupId).isPresent() || state.offsets(groupId) != null;
    }

    GroupState state() {
        return state;
    }

    public MemoryAccount memory() {
        return state.memory();
    }

    /** Returns whether the user may add that much state to the group; see {@link MemoryAccount#admits}. */
    public boolean admits(String groupId, String user, long moreBytes, Growth growth) {
        return state.memory().admits(groupId, user, moreBytes, growth, nowMs);
    }

    /**
     * A member id as Kafka makes them, {@code prefix-uuid}; the prefix is the client id or the instance id, cut where the
     * whole could be longer than a text of the protocol.
     */
    public String newMemberId(String prefix) {
        int end = Math.min(prefix.length(), MAX_PREFIX);
        if (end < prefix.length() && Character.isLowSurrogate(prefix.charAt(end))) {
            end--; // no half of a character
        }
        return prefix.substring(0, end) + "-" + newUuid();
    }

    /** A new random id in the form of a Java UUID. */
    public java.util.UUID newUuid() {
        var id = ids.next();
        return new java.util.UUID(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    /** Whether that transaction of the producer ended a moment ago. */
    boolean hasEnded(long producerId, long stamp) {
        return ended.has(producerId, stamp);
    }

    // ---- what comes of it

    void onTransactionEnded(TransactionEnd end) {
        ended.add(end.producerId(), end.stamp(), nowMs);
    }

    /** Applies the record and has it appended. */
    public void write(GroupRecord record) {
        records.add(record);
        state.apply(record);
    }

    /** Removes what a group has committed for a topic. */
    void removeOffsets(String groupId, String topic) {
        state.offsets(groupId)
                .forEach(
                        topic, (name, id, partition, offset) -> write(new OffsetRemoved(groupId, name, id, partition)));
    }

    /** Has the answer sent when all that was written so far is committed. */
    public <R> void answer(Reply<R> to, R answer) {
        answers.add(Answer.of(to, answer));
    }

    /** Has the whole request answered with an error, as {@link #answer}. */
    public <R> void fail(Reply<R> to, Errors error) {
        answers.add(Answer.failure(to, error));
    }

    /** Has work done on another thread; its result comes back as a request of its own. */
    public void compute(Computation<GroupRequest> computation) {
        computations.add(computation);
    }

    /** Counts a rebalance: a group has a new generation, or a new target assignment. */
    public void rebalanced() {
        rebalances++;
    }

    int rebalances() {
        return rebalances;
    }

    Decision<GroupRecord, GroupRequest> decision() {
        return new Decision<>(records, answers, computations);
    }
}
