package io.braid.broker.queue.core;

import io.braid.broker.coordinator.MemoryAccount;
import io.braid.broker.queue.store.QueueRecord;
import io.braid.broker.queue.store.ReplayedRows;
import io.braid.broker.share.QueueId;
import io.braid.image.CopyKey;
import io.braid.image.TopicImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * Moves queues into and out of one shard. A queue is stored under the number of its partition's copy, and is dormant unless
 * that copy is the home and is not suspended. The public operations must run within a {@link QueueRequest}. Owned by the shard thread.
 */
public record QueueMoves(QueueCore core, QueueTable queues, int shardId, Suspensions suspensions) {
    /** The internal error for an operation that must be repeated after a move's switch. */
    public static final Errors SWITCHING = Errors.REASSIGNMENT_IN_PROGRESS;

    /** Returns whether an export must wait for a survey, because a group's start is an LSN that means nothing in another shard. */
    public boolean awaitsStart(Uuid topicId) {
        boolean waits = false;
        for (WideTopic topic : core.wideTopics().all()) {
            waits |= topic.id().topicId().equals(topicId) && topic.continueStart();
        }
        return waits;
    }

    /** Returns the state of a suspended copy. Reloads its queues from that state, which drops their locks and I/O. */
    public List<QueueRecord> export(CopyKey copy) {
        List<QueueRecord> all = new ArrayList<>(core.wideTopics().export(copy));
        for (ShareQueue queue : queues.ofCopy(copy)) {
            List<QueueRecord> records = new ArrayList<>();
            queue.snapshot(records::add);
            core.forget(queue);
            if (!records.isEmpty()) {
                core.write(records.get(0)); // the pending changes
                core.load(queue.name, queue.id(), replay(records)); // a running snapshot could miss a new name
                all.addAll(records);
            }
        }
        return all;
    }

    /** Replaces the queues of a copy that clients do not use. Each list holds the records of one queue. */
    public ApiError replace(CopyKey copy, Collection<List<QueueRecord>> state) {
        if (partitionAt(copy.topicId(), copy.storedAs()) >= 0) {
            return new ApiError(
                    Errors.INVALID_REQUEST,
                    "Clients already use copy " + copy.storedAs() + " of topic " + copy.topicId() + ".");
        }
        queues.ofCopy(copy).forEach(core::delete);
        for (List<QueueRecord> records : state) {
            QueueId id = records.get(0).id();
            ReplayedRows rows = replay(records);
            Errors error = core.admit(id, "", QueueBudget.Owner.of(rows), rows.heapBytes());
            if (error != Errors.NONE) {
                queues.ofCopy(copy).forEach(core::delete);
                return new ApiError(error, error == Errors.POLICY_VIOLATION ? MemoryAccount.EXHAUSTED : null);
            }
            records.forEach(core::write);
            core.load(core.newName(), id, rows);
        }
        return ApiError.NONE;
    }

    /** Returns whether a change to a group's queues could be lost, because one of them is being transferred. */
    public boolean isSwitching(String group, Set<Uuid> topics) {
        return queues.of(group, topics).stream()
                        .map(ShareQueue::id)
                        .anyMatch(id -> suspensions.contains(id) || isIncoming(id))
                || core.wideTopics().of(group, topics).stream().anyMatch(wide -> hasSuspended(wide.id()));
    }

    private boolean hasSuspended(QueueId wide) {
        return core.image()
                .topic(wide.topicId())
                .filter(topic -> topic.relocations()
                        .anyActive(move -> suspensions.contains(new QueueId(
                                wide.group(), wide.topicId(), move.home().storedAs()))))
                .isPresent();
    }

    private boolean isIncoming(QueueId stored) {
        return new CopyKey(stored.topicId(), stored.partition())
                .incomingIn(core.image())
                .isPresent();
    }

    /** Returns the stored id for a client's id, or null if the partition is suspended or in another shard. */
    QueueId storedId(QueueId id) {
        TopicImage topic = core.image().topic(id.topicId()).orElse(null);
        int storedAs = topic == null ? id.partition() : topic.storedAs(id.partition());
        QueueId stored = storedAs == id.partition() ? id : new QueueId(id.group(), id.topicId(), storedAs);
        return isElsewhere(topic, id) || suspensions.contains(stored) ? null : stored;
    }

    /** Returns the reason why a client's id has no stored id. */
    Errors unavailable(QueueId id) {
        return isElsewhere(core.image().topic(id.topicId()).orElse(null), id)
                ? Errors.NOT_LEADER_OR_FOLLOWER
                : SWITCHING;
    }

    /** Returns the id that clients use for a stored id. Its partition is -1 unless the copy is the home. */
    QueueId clientId(QueueId stored) {
        int partition = partitionAt(stored.topicId(), stored.partition());
        return partition == stored.partition() ? stored : new QueueId(stored.group(), stored.topicId(), partition);
    }

    boolean isHome(QueueId stored) {
        return partitionAt(stored.topicId(), stored.partition()) >= 0;
    }

    boolean isActive(QueueId stored) {
        return isHome(stored) && !suspensions.contains(stored);
    }

    private boolean isElsewhere(TopicImage topic, QueueId id) {
        return topic != null && (id.partition() >= topic.partitionCount() || topic.shardOf(id.partition()) != shardId);
    }

    private int partitionAt(Uuid topicId, int storedAs) {
        return core.image()
                .topic(topicId)
                .map(topic -> topic.partitionAt(storedAs))
                .orElse(-1);
    }

    private static ReplayedRows replay(List<QueueRecord> records) {
        ReplayedRows rows = new ReplayedRows();
        records.forEach(rows::apply);
        return rows;
    }
}
