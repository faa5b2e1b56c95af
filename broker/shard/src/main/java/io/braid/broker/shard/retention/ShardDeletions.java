package io.braid.broker.shard.retention;

import io.braid.broker.shard.component.ComponentHost;
import io.braid.broker.shard.component.ShardComponent;
import io.braid.log.disk.LogFullException;
import io.braid.log.retention.LogStartAdvance;
import io.braid.log.retention.RetentionPolicy;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes data from a shard: advances log start offsets, deletes topics and applies retention. The leader appends each
 * deletion as a log entry, in order with the batches, and it takes effect on every replica once it is committed.
 *
 * <p>Owned by the shard thread; retention scans run in the background.
 */
public final class ShardDeletions extends ShardComponent<ComponentHost> {
    private static final Logger LOG = LoggerFactory.getLogger(ShardDeletions.class);

    /** The number of topics to delete before other work may run. */
    private static final int TOPICS_PER_SLICE = 256;

    private final FollowedDeletions marks;
    private final ShardRetention retention;

    private boolean deferred;

    public ShardDeletions(ComponentHost host, FollowedDeletions marks, IntPredicate isInTransit) {
        super(host);
        this.marks = marks;
        this.retention = new ShardRetention(host, isInTransit);
    }

    /**
     * Moves a partition's log start offset. {@code response} receives NONE once the move has taken effect.
     *
     * @param newLogStart an offset, or a negative number for the high watermark
     */
    public void moveLogStart(Uuid topicId, int partition, long newLogStart, long nowMs, LogStartCallback response) {
        moveLogStart(topicId, partition, newLogStart, false, nowMs, response);
    }

    private void moveLogStart(
            Uuid topicId, int partition, long newLogStart, boolean marked, long nowMs, LogStartCallback response) {
        host.appendPending(nowMs);
        int row = replica.find(topicId, partition);
        long target = newLogStart < 0 && row >= 0 ? replica.highWatermark(row) : newLogStart;
        if (host.leaderEpoch() < 0 || !replica.isWritable(topicId, partition)) {
            response.onComplete(Errors.NOT_LEADER_OR_FOLLOWER, -1);
        } else if (row < 0) {
            response.onComplete(target <= 0 ? Errors.NONE : Errors.OFFSET_OUT_OF_RANGE, target <= 0 ? 0 : -1);
        } else if (!replica.settled()) {
            response.onComplete(Errors.OFFSET_NOT_AVAILABLE, -1);
        } else if (target > replica.highWatermark(row)) {
            response.onComplete(Errors.OFFSET_OUT_OF_RANGE, -1);
        } else if (target <= replica.logStartOffset(row)) {
            response.onComplete(Errors.NONE, replica.logStartOffset(row));
        } else if (!marked && marks.needsMark(topicId, partition, target)) {
            var deletion = new LogStartAdvance(
                    topicId.getMostSignificantBits(), topicId.getLeastSignificantBits(), partition, target);
            var unused = marks.markOne(deletion).whenComplete((done, failure) -> {
                if (failure == null) {
                    host.submit(laterMs -> moveLogStart(topicId, partition, target, true, laterMs, response));
                } else {
                    response.onComplete(
                            failure instanceof LogFullException
                                    ? Errors.KAFKA_STORAGE_ERROR
                                    : Errors.NOT_LEADER_OR_FOLLOWER,
                            -1);
                }
            });
        } else if (host.appendControl(() -> replica.appendLogStart(topicId, partition, target, nowMs))
                .isPresent()) {
            response.onComplete(Errors.KAFKA_STORAGE_ERROR, -1);
        } else {
            log.retentionChecks().revisit(topicId, partition);
            host.whenCommitted(log.nextLsn(), error -> response.onComplete(error, error == Errors.NONE ? target : -1));
        }
    }

    /** Calls {@link #deleteTopic} for each topic, in slices that yield to producers. */
    public void deleteTopics(Iterator<Uuid> topics, long nowMs) {
        for (int i = 0; i < TOPICS_PER_SLICE && topics.hasNext(); i++) {
            deleteTopic(topics.next(), nowMs);
        }
        if (topics.hasNext() && host.leaderEpoch() >= 0) {
            host.submit(later -> deleteTopics(topics, later));
        }
    }

    /** Removes a deleted topic's data from this shard, if it has any and this broker leads. */
    void deleteTopic(Uuid topicId, long nowMs) {
        host.appendPending(nowMs);
        if (host.leaderEpoch() < 0 || replica.isDying(topicId) || !hasData(topicId)) {
            return;
        }
        Optional<Exception> failure = host.appendControl(() -> replica.appendTopicDeleted(topicId, nowMs));
        if (!deferred && failure.orElse(null) instanceof LogFullException full) {
            LOG.warn(
                    "event=topic_deletion_deferred shard={} topic={} reason=\"{}\"",
                    host.shardId(),
                    topicId,
                    full.getMessage());
            deferred = true;
        }
    }

    /** Returns whether a full disk has prevented a topic's deletion since the last call. {@link DeletedTopicSweep} retries it. */
    boolean takeDeferred() {
        boolean any = deferred;
        deferred = false;
        return any;
    }

    /** Starts a retention check; see {@link ShardRetention}. */
    public void retain(RetentionPolicy policy, long nowMs) {
        retention.start(policy, nowMs);
    }

    public void tick() {
        retention.tick();
    }

    private boolean hasData(Uuid topicId) {
        return !log.partitions()
                .allOfTopicMatch(topicId.getMostSignificantBits(), topicId.getLeastSignificantBits(), any -> false);
    }
}
