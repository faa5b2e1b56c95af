package io.braid.broker.shard.append;

import io.braid.broker.shard.replica.FencedAppend;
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
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/**
 * Tracks the transactions that the leader of a shard has joined. Before the first batch of a transaction is appended,
 * the leader asks the coordinator to add the shard, and holds that producer's batches in order until the response
 * arrives. The response carries the transaction's <em>stamp</em>, a number that is higher for each later transaction.
 *
 * <p>Does no I/O: it emits {@link Join} requests and receives their responses. The state is discarded on loss of
 * leadership, and a new leader joins again. Owned by the shard thread.
 */
public final class ProducerJoins {
    private static final long NONE = -1;

    /** Receives the decision on a task. */
    interface Outcome {
        void stage(AppendTask task);

        /** Fails the task with the error that the producer will see. */
        void reject(AppendTask task, Errors error);
    }

    private final Participant shard;
    private final Consumer<Join> requests;
    private final Outcome outcome;
    private final Map<Long, Member> members = new HashMap<>();

    /** A producer whose transaction the shard has joined or is joining. */
    private static final class Member {
        /** The join in flight, or null. */
        private Join pendingJoin;

        private String transactionalId;
        private short epoch;
        private long stamp = NONE;
        /** The highest stamp among the transactions that ended while the join was in flight. */
        private long endedStamp = NONE;

        private final Queue<AppendTask> held = new ArrayDeque<>();
    }

    /** A transaction that the shard has joined. */
    public record Membership(String transactionalId, long producerId, short epoch, long stamp) {}

    ProducerJoins(int shardId, Consumer<Join> requests, Outcome outcome) {
        this.shard = Participant.shard(shardId);
        this.requests = requests;
        this.outcome = outcome;
    }

    /** Stages or rejects a task with transactional batches, either now or once the coordinator has responded. */
    void add(AppendTask task) {
        TransactionalWriter writer = task.writer().orElseThrow();
        Member member = members.computeIfAbsent(writer.producerId(), id -> new Member());
        if (member.pendingJoin != null) {
            member.held.add(task);
        } else if (member.stamp != NONE && writer.producerEpoch() == member.epoch) {
            outcome.stage(task);
        } else if (member.stamp != NONE && writer.producerEpoch() < member.epoch) {
            outcome.reject(task, Errors.INVALID_PRODUCER_EPOCH);
        } else {
            member.held.add(task);
            sendJoin(
                    member,
                    new Join(
                            writer.transactionalId(),
                            writer.producerId(),
                            writer.producerEpoch(),
                            shard,
                            writer.announced(),
                            writer.announced() && involvesMove(task)));
        }
    }

    private static boolean involvesMove(AppendTask task) {
        return isHandover(task)
                || task.appends().stream()
                        .anyMatch(append -> append instanceof FencedAppend fenced
                                && fenced.relocation().isPresent());
    }

    private static boolean isHandover(AppendTask task) {
        return task.writer().orElseThrow().handover();
    }

    private void sendJoin(Member member, Join join) {
        member.pendingJoin = join;
        member.stamp = NONE;
        member.endedStamp = NONE;
        requests.accept(join);
    }

    /** Handles a join response, and ignores it if the request is obsolete. */
    @SuppressWarnings("ReferenceEquality") // A later request may be equal but have a different response.
    void onJoined(Join join, Joined response) {
        Member member = members.get(join.producerId());
        if (member == null || member.pendingJoin != join) {
            return;
        }
        boolean joined = response.error() == Errors.NONE;
        if (joined && response.stamp() <= member.endedStamp) {
            // That transaction has ended, so the batches belong to the next one.
            Join again = new Join(
                    join.transactionalId(),
                    join.producerId(),
                    join.producerEpoch(),
                    shard,
                    join.announced(),
                    join.moved());
            sendJoin(member, again);
            return;
        }
        member.pendingJoin = null;
        List<AppendTask> held = new ArrayList<>(member.held);
        member.held.clear();
        if (joined) {
            member.transactionalId = join.transactionalId();
            member.epoch = join.producerEpoch();
            member.stamp = response.stamp();
        } else {
            members.remove(join.producerId());
        }
        // If a handover came too late, the producer's own batches may belong to its next transaction.
        boolean onlyHandover = !held.isEmpty() && isHandover(held.get(0));
        for (AppendTask task : held) {
            if (!joined
                    && (!onlyHandover || isHandover(task))
                    && task.writer().orElseThrow().producerEpoch() == join.producerEpoch()) {
                outcome.reject(task, response.forProducer());
            } else {
                add(task);
            }
        }
    }

    /**
     * Records the end of a transaction. Returns false if the shard has joined a later transaction of the producer, in
     * which case the end must be ignored.
     */
    boolean onEnd(TransactionEnd end) {
        Member member = members.get(end.producerId());
        if (member == null) {
            return true;
        }
        if (member.pendingJoin != null) {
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

    /** Returns the transactions that the shard has joined. */
    List<Membership> joined() {
        return members.keySet().stream()
                .flatMap(producerId -> membership(producerId).stream())
                .toList();
    }

    Optional<Membership> membership(long producerId) {
        return Optional.ofNullable(members.get(producerId))
                .filter(member -> member.stamp != NONE)
                .map(member -> new Membership(member.transactionalId, producerId, member.epoch, member.stamp));
    }

    /** Restores the result of {@link #joined} in the same leader epoch, so that late ends are still recognized. */
    void restore(List<Membership> joined) {
        for (Membership one : joined) {
            Member member = members.computeIfAbsent(one.producerId(), id -> new Member());
            member.transactionalId = one.transactionalId();
            member.epoch = one.epoch();
            member.stamp = one.stamp();
        }
    }

    /** Rejects all held tasks because this broker no longer leads. */
    void onLeadLost(Errors error) {
        List<Member> all = new ArrayList<>(members.values());
        members.clear();
        all.forEach(member -> member.held.forEach(task -> outcome.reject(task, error)));
    }

    /** Fails the held tasks whose deadlines have passed. */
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
        late.forEach(task -> outcome.reject(task, Errors.REQUEST_TIMED_OUT));
    }
}
