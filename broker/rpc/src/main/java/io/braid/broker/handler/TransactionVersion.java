package io.braid.broker.handler;

import io.braid.controller.Command;
import io.braid.controller.ConfigChange;
import io.braid.image.ClusterImage;
import io.braid.image.config.ConfigResourceType;
import java.util.List;

/**
 * The feature {@code transaction.version}, which newer clients use to choose the transaction protocol (KIP-890).
 * Brokers support all protocols at any level. The feature starts at its highest level, and an
 * operator may lower it. Stateless.
 */
public final class TransactionVersion {
    public static final String FEATURE = "transaction.version";
    /** At this level every transaction bumps the producer epoch; at lower levels, clients add partitions explicitly. */
    public static final short LATEST = 2;

    private TransactionVersion() {}

    /** Returns the cluster's level. */
    public static short of(ClusterImage image) {
        String set = image.config(ConfigResourceType.QUOTAS_AND_FEATURES, ConfigResourceType.FEATURES)
                .get(FEATURE);
        return set == null ? LATEST : Short.parseShort(set);
    }

    /** Returns the command that sets the level. */
    public static Command.AlterConfigs set(short level, boolean validateOnly) {
        ConfigChange change = new ConfigChange(
                ConfigResourceType.QUOTAS_AND_FEATURES,
                ConfigResourceType.FEATURES,
                false,
                List.of(ConfigChange.Operation.set(FEATURE, Short.toString(level))));
        return new Command.AlterConfigs(List.of(change), validateOnly);
    }
}
