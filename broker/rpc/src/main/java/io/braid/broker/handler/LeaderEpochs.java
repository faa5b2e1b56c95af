package io.braid.broker.handler;

import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import org.apache.kafka.common.Uuid;

/**
 * Detects leader epochs that a client knows but this broker does not know yet. Such a request waits a bounded time for
 * a newer image before it fails with UNKNOWN_LEADER_EPOCH. Stateless.
 */
public final class LeaderEpochs {
    /** The maximum wait for a newer image. */
    public static final int MAX_WAIT_MS = 1000;

    private LeaderEpochs() {}

    /**
     * Returns whether the client's epoch is newer than the image's.
     *
     * @param clientEpoch the epoch in the request, or -1 if absent
     */
    public static boolean isAhead(int clientEpoch, ClusterImage image, Uuid topicId, int partition) {
        return clientEpoch >= 0
                && clientEpoch
                        > image.topic(topicId)
                                .map(topic -> of(image, topic, partition))
                                .orElse(clientEpoch);
    }

    /** Returns the leader epoch of a partition as clients see it. */
    public static int of(ClusterImage image, TopicImage topic, int partition) {
        return topic.leaderEpoch(partition, image.shardOf(topic, partition).leaderEpoch());
    }
}
