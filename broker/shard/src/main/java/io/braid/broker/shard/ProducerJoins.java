package io.braid.broker.shard;

import io.braid.broker.transaction.Join;
import io.braid.broker.transaction.Joined;
import io.braid.broker.transaction.Participant;
import io.braid.broker.transaction.TransactionEnd;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/**
 * In which producers' transactions the leader of a shard takes part. Before the first batch of one is appended the coordinator is asked to remember
 * the shard; until it has answered, that producer's batches are held in order.
 *
 * <p>Pure: questions go out as {@link Join}s, answers come in. It is forgotten with the leadership: a new leader asks again. Owned by the shard
 * thread.
 */
final class ProducerJoins {
    private static final long NONE = -1;

    /** What becomes of a task. */
    interface Outcome {
        void stage(AppendTask task);

        /** Answers the task with an error as the producer is to see it. */
        void refuse(AppendTask task, Errors error);
    }

    private final Participant shard;
    private final Consumer<Join> questions;
    private final Outcome outcome;
    private final Map<Long, Member> members = new HashMap<>();

    /** A producer that has joined or wants to. */
    private static final class Member {
        /** Null once it is answered. */
        private Join asked;

        private short epoch;
        private long stamp = NONE;
        /** The greatest stamp of the ends that came while the coordinator was asked. */
        private long endedStamp = NONE;

        private final Queue<AppendTask> held = new ArrayDeque<>();
    }

    ProducerJoins(int shardId, Consumer<Join> questions, Outcome outcome) {
        this.shard = Participant.shard(shardId);
        this.questions = questions;
        this.outcome = outcome;
    }

    /** Has a task with transactional batches staged, or refused, now or once the coordinator has answered. */
    void add(AppendTask task) {
        TransactionalWriter writer = task.writer().orElseThrow();
        Member member = members.computeIfAbsent(writer.producerId(), id -> new Member());
        if (member.asked != null) {
            member.held.add(task);
        } else if (member.stamp != NONE && writer.producerEpoch() == member.epoch) {
            outcome.stage(task);
        } else if (member.stamp != NONE && writer.producerEpoch() < member.epoch) {
            outcome.refuse(task, Errors.INVALID_PRODUCER_EPOCH);
        } else {
            member.held.add(task);
            ask(
                    member,
                    new Join(
                            writer.transactionalId(),
                            writer.producerId(),
                            writer.producerEpoch(),
                            shard,
                            writer.announced()));
        }
    }

    private void ask(Member member, Join join) {
        member.asked = join;
        member.stamp = NONE;
        member.endedStamp = NONE;
        questions.accept(join);
    }

    /** Takes an answer; one to a question that is not asked any more changes nothing. */
    @SuppressWarnings("ReferenceEquality") // a later question may be the same, and its answer another one
    void onJoined(Join join, Joined answer) {
        Member member = members.get(join.producerId());
        if (member == null || member.asked != join) {
            return;
        }
        boolean joined = answer.error() == Errors.NONE;
        if (joined && answer.stamp() <= member.endedStamp) {
            // That transaction is over: the batches are of the next one.
            Join again =
                    new Join(join.transactionalId(), join.producerId(), join.producerEpoch(), shard, join.announced());
            ask(member, again);
            return;
        }
        member.asked = null;
        List<AppendTask> held = new ArrayList<>(member.held);
        member.held.clear();
        if (joined) {
            member.epoch = join.producerEpoch();
            member.stamp = answer.stamp();
        } else {
            members.remove(join.producerId());
        }
        for (AppendTask task : held) {
            if (!joined && task.writer().orElseThrow().producerEpoch() == join.producerEpoch()) {
                outcome.refuse(task, answer.forProducer());
            } else {
                add(task);
            }
        }
    }

    /** A transaction ends; false when the producer has joined a later one, so that nothing here is meant. */
    boolean onEnd(TransactionEnd end) {
        Member member = members.get(end.producerId());
        if (member == null) {
            return true;
        }
        if (member.asked != null) {
            if (end.stamp() != TransactionEnd.ANY_STAMP) {
                member.endedStamp = Math.max(member.endedStamp, end.stamp());
            }
            return true;
        }
        if (member.stamp > end.stamp()) {
            return false;
        }
        members.remove(end.producerId());
        return true;
    }

    /** This broker does not lead any more. */
    void onLeadLost(Errors error) {
        List<Member> all = new ArrayList<>(members.values());
        members.clear();
        all.forEach(member -> member.held.forEach(task -> outcome.refuse(task, error)));
    }

    /** Time passes: those that have waited long enough are answered. */
    void tick(long nowMs) {
        List<AppendTask> late = new ArrayList<>();
        for (Member member : members.values()) {
            for (Iterator<AppendTask> held = member.held.iterator(); held.hasNext(); ) {
                AppendTask task = held.next();
                if (task.deadlineMs() <= nowMs) {
                    held.remove();
                    late.add(task);
                }
            }
        }
        late.forEach(task -> outcome.refuse(task, Errors.REQUEST_TIMED_OUT));
    }
}
