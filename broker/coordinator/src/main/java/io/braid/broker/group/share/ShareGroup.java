package io.braid.broker.group.share;

import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.consumer.AssignedGroup;
import io.braid.broker.group.consumer.AssignmentInput;
import io.braid.broker.group.consumer.AssignmentRun;
import io.braid.broker.group.consumer.ConsumerGroupConfig;
import io.braid.broker.group.consumer.GroupSettings;
import io.braid.broker.group.consumer.Rebalancer;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** A share group. Its members never revoke partitions, because several may consume the same one. Owned by the core's thread. */
final class ShareGroup extends AssignedGroup {
    /** Admits members again if the end of a change is lost, for example because the shard thread was overloaded. */
    private static final long MAX_CHANGE_MS = 60_000;

    private final ShareGroupConfig config;

    /** The running resets and deletions of queues, during which no member may join. Not persisted. */
    private int changes;

    private long changesEndMs;

    ShareGroup(String groupId, ShareGroupConfig config) {
        super(groupId, new Limits(config.maxSize(), ConsumerGroupConfig.DEFAULT.inlineCost()));
        this.config = config;
    }

    boolean isChanging(long nowMs) {
        return changes > 0 && nowMs < changesEndMs;
    }

    void onChangeStarted(long nowMs) {
        changes = isChanging(nowMs) ? changes + 1 : 1;
        changesEndMs = nowMs + MAX_CHANGE_MS;
    }

    void onChangeEnded() {
        changes = Math.max(0, changes - 1); // the group may have been reloaded since the change started
    }

    @Override
    public GroupType type() {
        return GroupType.SHARE;
    }

    @Override
    public String stateName() {
        return isEmpty() ? "Empty" : "Stable";
    }

    @Override
    public String assignor() {
        return ShareAssignor.NAME;
    }

    @Override
    public boolean isSubscribedTo(Uuid topicId, String topicName) {
        return subscribedNames().contains(topicName);
    }

    @Override
    protected Rebalancer updater(DecisionContext context) {
        return new Rebalancer(this, context);
    }

    @Override
    protected GroupSettings settings(ClusterImage image) {
        return config.settingsOf(image, groupId());
    }

    @Override
    protected long hashOf(ClusterImage image) {
        return subscribedNames().stream()
                .flatMap(name -> image.topic(name).stream())
                .mapToLong(ShareGroup::hashOfTopic)
                .sum();
    }

    @Override
    protected AssignmentRun newRun(ClusterImage image) {
        AssignmentInput input = AssignmentRun.inputOf(this, image);
        ShareAssignor assignor = new ShareAssignor(
                input,
                (topic, partition) -> preferredLeader(image, topic, partition),
                topic -> image.topic(topic).filter(TopicImage::isView).isPresent());
        return new AssignmentRun(this, AssignmentRun.costOf(input) + assignor.sortedPartitions(), assignor::assign);
    }

    /** Uses the preferred leader instead of the current one, so that an assignment stays good after a restart of a broker. */
    private static int preferredLeader(ClusterImage image, Uuid topicId, int partition) {
        return image.topic(topicId)
                .flatMap(topic -> image.shard(topic.shardOf(partition)))
                .map(shard -> shard.target().get(0))
                .orElse(ShardImage.NO_LEADER);
    }

    @Override
    public Errors checkCommit(String memberId, String instanceId, int memberEpoch, short version, long nowMs) {
        return Errors.GROUP_ID_NOT_FOUND;
    }
}
