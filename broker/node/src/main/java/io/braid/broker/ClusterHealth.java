package io.braid.broker;

import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;

/**
 * The cluster's health according to one metadata image.
 *
 * @param brokers the number of registered brokers
 * @param fenced the number of registered brokers that are down or not ready
 * @param offline the number of shards without a leader
 * @param underReplicated the number of shards with a replica that is not in sync
 * @param led the number of shards that this broker leads
 */
record ClusterHealth(int brokers, int fenced, int shards, int offline, int underReplicated, int led) {

    /** Runs in time proportional to the number of brokers and shards. */
    static ClusterHealth of(ClusterImage image, int brokerId) {
        int fenced = 0;
        for (BrokerImage broker : image.brokers()) {
            fenced += broker.fenced() ? 1 : 0;
        }
        int offline = 0;
        int underReplicated = 0;
        int led = 0;
        for (ShardImage shard : image.shards()) {
            offline += shard.leader() == ShardImage.NO_LEADER ? 1 : 0;
            underReplicated += shard.isr().size() < shard.replicas().size() ? 1 : 0;
            led += shard.leader() == brokerId ? 1 : 0;
        }
        return new ClusterHealth(image.brokers().size(), fenced, image.shards().size(), offline, underReplicated, led);
    }
}
