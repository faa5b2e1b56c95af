package io.braid.broker.shard.replica;

import io.braid.log.config.FlushMode;
import java.util.Objects;

/**
 * The settings of the replica core.
 *
 * @param brokerId the id of this broker
 * @param flush the broker's setting, which applies to entries for which neither a topic nor the leader names one
 * @param lagTimeMaxMs the lag after which a follower is removed from the ISR
 */
public record ReplicaConfig(int brokerId, FlushMode flush, long lagTimeMaxMs) {
    public ReplicaConfig {
        Objects.requireNonNull(flush);
        if (lagTimeMaxMs <= 0) {
            throw new IllegalArgumentException("lagTimeMaxMs=" + lagTimeMaxMs);
        }
    }
}
