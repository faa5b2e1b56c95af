package io.braid.broker.handler;

import io.braid.controller.Command;
import io.braid.controller.ConfigChange;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import java.util.List;

/**
 * The feature {@code transaction.version}, by which newer clients choose a protocol of transactions (KIP-890): brokers speak all of them at any level.
 * It comes with our own transactions at its highest level, and an operator may lower it. Stateless.
 */
public final class TransactionVersion {
    /** Name of the feature. */
    public static final String FEATURE = "transaction.version";
    /** From here on each transaction has an epoch of its own; below, clients announce what they write to. */
    public static final short LATEST = 2;

    /** The cluster keeps a level that was set as a config of this kind of resource, which is none of Kafka's. */
    private static final byte FEATURE_RESOURCE = 100;

    private TransactionVersion() {}

    /** The level of a cluster, 0 for none. */
    public static short of(ClusterImage image) {
        if (image.metadataVersion() < MetadataVersion.TRANSACTIONS) {
            return 0;
        }
        String set = image.config(FEATURE_RESOURCE, "").get(FEATURE);
        return set == null ? LATEST : Short.parseShort(set);
    }

    /** Sets the level. */
    public static Command.AlterConfigs set(short level, boolean validateOnly) {
        ConfigChange change = new ConfigChange(
                FEATURE_RESOURCE, "", false, List.of(ConfigChange.Operation.set(FEATURE, Short.toString(level))));
        return new Command.AlterConfigs(List.of(change), validateOnly);
    }
}
