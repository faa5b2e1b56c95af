package io.braid.simulation.operators;

import io.braid.broker.handler.MetadataFeature;
import io.braid.controller.Command;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.ShardImage;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.kernel.SimProcess;
import java.util.Map;
import org.apache.kafka.clients.admin.FeatureUpdate;

/** Creates some clusters at an old {@code metadata.version}, and raises it under load. */
final class Upgrades extends Actor {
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

    private boolean enablingRecovery;

    Upgrades(Cluster cluster) {
        super(cluster);
        int lowest = world.features().stream()
                .mapToInt(feature -> REQUIRED.getOrDefault(feature, MetadataVersion.LATEST))
                .max()
                .orElseThrow();
        short initial = (short) world.random("metadata.version").between(lowest, MetadataVersion.LATEST);
        Probes.around("io.braid.quorum.LeaderDuties.submit", call -> {
            if (call.arguments()[0] instanceof Command.CreateCluster create) {
                call.arguments()[0] = new Command.CreateCluster(create.clusterId(), initial);
            }
            return call.proceed();
        });
        SimProcess operator = SimProcess.current();
        // At older levels, a shard with an empty ISR stays offline until an operator intervenes.
        Probes.after("io.braid.broker.shard.replica.LogComparison.isDue", call -> {
            if (!enablingRecovery
                    && call.argument(ShardImage.class).isr().isEmpty()
                    && call.argument(ClusterImage.class).metadataVersion() < MetadataVersion.LOG_COMPARISON) {
                enablingRecovery = true;
                operator.start("enable recovery elections", () -> reach(MetadataVersion.LOG_COMPARISON));
            }
        });
    }

    void raise(SeededRandom random) throws InterruptedException {
        raiseTo((short) random.between(cluster.image().metadataVersion(), MetadataVersion.LATEST));
    }

    void finish() throws Exception {
        reach(MetadataVersion.LATEST);
    }

    private void reach(short level) throws Exception {
        world.await("metadata.version " + level, () -> {
            raiseTo(level);
            return cluster.image().metadataVersion() >= level;
        });
    }

    private void raiseTo(short level) throws InterruptedException {

        if (level > cluster.image().metadataVersion()
                && cluster.changes().setFeature(MetadataFeature.BRAID_NAME, level, FeatureUpdate.UpgradeType.UPGRADE)) {
            world.tally.count("metadata.version raised");
        }
    }
}
