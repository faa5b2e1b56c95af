package io.braid.controller;

import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.config.Configs;
import io.braid.image.replay.ReplayRule;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Keeps the balancer from moving data in a cluster that predates it, until an operator switches it on. */
public final class BalancerUpgrade {
    public static final String MODE_KEY = "balancer.mode";

    private BalancerUpgrade() {}

    /** Returns the record that raises the version, and if that enables the balancer, one that limits it to advice. */
    static List<MetadataRecord> records(short level, ClusterImage image) {
        MetadataRecord raised = new MetadataRecord.MetadataVersionRaised(level);
        if (!ReplayRule.BALANCER.appliesAt(level) || ReplayRule.BALANCER.appliesAt(image.metadataVersion())) {
            return List.of(raised);
        }
        Map<String, String> defaults = new TreeMap<>(image.config(ConfigResourceType.BROKER, ""));
        defaults.putIfAbsent(MODE_KEY, "advise");
        return List.of(
                raised, new MetadataRecord.ConfigsChanged(ConfigResourceType.BROKER.id(), "", Configs.of(defaults)));
    }
}
