package io.braid.simulation.operators;

import io.braid.broker.handler.MetadataFeature;
import io.braid.controller.Command;
import io.braid.controller.MetadataVersion;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Cluster;
import java.util.Map;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;

/** Creates some clusters at an old {@code metadata.version}, and raises it under load. */
final class Upgrades {
    /** The lowest level for each feature's load and checks. All other features need the latest. */
    private static final Map<String, Short> REQUIRED = Map.ofEntries(
            Map.entry("operators", MetadataVersion.MIN),
            Map.entry("clock-jumps", MetadataVersion.MIN),
            Map.entry("retention", MetadataVersion.MIN),
            Map.entry("placement", MetadataVersion.EVEN_PLACEMENT),
            Map.entry("transactions", MetadataVersion.TRANSACTIONS),
            Map.entry("compaction", MetadataVersion.PREFIXES),
            Map.entry("conditions", MetadataVersion.PREFIXES),
            Map.entry("topics", MetadataVersion.PREFIXES),
            Map.entry("empty-topics", MetadataVersion.PREFIXES),
            Map.entry("gateways", MetadataVersion.GATEWAYS),
            Map.entry("cold-state", MetadataVersion.STATE_ON_DISK),
            Map.entry("streams", MetadataVersion.STREAMS_GROUPS),
            Map.entry("tokens", MetadataVersion.DELEGATION_TOKENS));

    private final Cluster cluster;

    Upgrades(Cluster cluster) {
        this.cluster = cluster;
        int lowest = cluster.world.features().stream()
                .mapToInt(feature -> REQUIRED.getOrDefault(feature, MetadataVersion.LATEST))
                .max()
                .orElseThrow();
        short initial = (short) cluster.world.random("metadata.version").between(lowest, MetadataVersion.LATEST);
        Probes.around("io.braid.quorum.LeaderDuties.submit", call -> {
            if (call.arguments()[0] instanceof Command.CreateCluster create) {
                call.arguments()[0] = new Command.CreateCluster(create.clusterId(), initial);
            }
            return call.proceed();
        });
    }

    void raise(SeededRandom random) throws InterruptedException {
        raiseTo((short) random.between(cluster.image().metadataVersion(), MetadataVersion.LATEST));
    }

    void finish() throws Exception {
        cluster.world.await("the latest metadata.version", () -> {
            raiseTo(MetadataVersion.LATEST);
            return cluster.image().metadataVersion() == MetadataVersion.LATEST;
        });
    }

    private void raiseTo(short level) throws InterruptedException {
        var update = Map.of(MetadataFeature.BRAID_NAME, new FeatureUpdate(level, FeatureUpdate.UpgradeType.UPGRADE));
        if (level > cluster.image().metadataVersion()
                && cluster.world.succeeds(
                        "raise metadata.version to " + level,
                        cluster.admin()
                                .updateFeatures(update, new UpdateFeaturesOptions())
                                .all())) {
            cluster.world.tally.count("metadata.version raised");
        }
    }
}
