package io.braid.simulation;

import io.braid.log.config.FlushMode;
import io.braid.quorum.LivenessConfig;
import java.util.Set;

/**
 * The cluster configuration of a run, derived from its seed.
 *
 * @param controllers the number of voters, on machines 0, 1, ...
 * @param brokers the number of brokers; a broker's id is its machine number
 * @param apart whether brokers and controllers run on separate machines
 * @param replicationFactor the replication factor of the shards
 * @param shards the number of shards in the pool
 * @param partitions the partition count of the main topic
 * @param minInSync the topic's min.insync.replicas
 * @param flush the durability that an acknowledgment guarantees
 * @param clients the number of clients; each produces to some partitions and consumes others
 * @param rewrites whether committed logs are rewritten, so that a lagging follower must copy a snapshot
 * @param deletes whether records are deleted
 * @param features the features that run in addition to plain producers and consumers
 * @param upgradeMs the delay between a controller's election and the upgrade from the previous release's metadata
 *     version; 0 starts at the latest version
 */
record Settings(
        int controllers,
        int brokers,
        boolean apart,
        int replicationFactor,
        int shards,
        int partitions,
        int minInSync,
        FlushMode flush,
        int clients,
        boolean rewrites,
        boolean deletes,
        Set<Feature> features,
        long upgradeMs) {

    static Settings draw(SeededRandom chance, Set<Feature> features, long upgradeMs) {
        int brokers = chance.percent(50) ? 3 : 4;
        return new Settings(
                3,
                brokers,
                chance.percent(40),
                chance.percent(75) ? 3 : 2,
                2,
                4,
                chance.percent(60) ? 2 : 1,
                chance.percent(50) ? FlushMode.REPLICATED : FlushMode.GROUP,
                2,
                chance.percent(40),
                chance.percent(50),
                features,
                upgradeMs);
    }

    boolean has(Feature feature) {
        return features.contains(feature);
    }

    LivenessConfig liveness() {
        return LivenessConfig.DEFAULT;
    }

    /** The machine number and id of the first broker. */
    int firstBroker() {
        return apart ? controllers : 0;
    }

    int machines() {
        return Math.max(controllers, firstBroker() + brokers) + clients;
    }

    /** The machine number of the first client. */
    int firstClient() {
        return machines() - clients;
    }
}
