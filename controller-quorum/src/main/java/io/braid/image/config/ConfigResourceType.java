package io.braid.image.config;

import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The types of config resources: Kafka's {@code ConfigResource.Type}, and from 100 the private types of Braid. Commands and records
 * store the number, so it must never change or be reused. {@code docs/internals/on-disk-format.md} lists the names and keys.
 *
 * <p>Add no type for new state. Declare a record in {@code Metadata.schema} instead.
 */
public enum ConfigResourceType {
    TOPIC(2),
    /** The name "" denotes the cluster-wide default. */
    BROKER(4),
    CLIENT_METRICS(16),
    GROUP(32),
    /** The name {@link #FEATURES} holds feature levels. Every other name is a quota entity, and contains "=". */
    QUOTAS_AND_FEATURES(100),
    PREFIX_QUOTAS(101),
    PREFIX_RULE(102),
    /** The ACLs, quotas and views that mirror links have created. */
    LINK_CLAIMS(103),
    QUEUE_SUBSCRIPTIONS(110),
    SCANNED_SELECTIONS(111),
    /** The last broker epoch that each log directory has saved. */
    DIRECTORY_EPOCHS(112),
    /** Reserved, because stored metadata may contain it. Nothing reads or writes it. */
    UNCHECKED_VIEWS(113),
    UNCLEAN_ELECTIONS(114),
    /** The brokers' claims on the object store. They change often, and configure nothing. */
    STORE_CLAIMS(120),
    TOKEN_REVOCATION(124),
    DECOY_CREDENTIALS(125),
    /** The SCRAM mechanism that was set last for each user. */
    LATEST_CREDENTIALS(126),
    USER(127);

    /** The name of the one resource of {@link #QUOTAS_AND_FEATURES} that is not a quota entity. */
    public static final String FEATURES = "";

    static {
        // The collector throws on a duplicate key, so the class cannot load if two constants share a number.
        Map<Byte, ConfigResourceType> unused =
                Arrays.stream(values()).collect(Collectors.toMap(ConfigResourceType::id, type -> type));
    }

    private final byte id;

    ConfigResourceType(int id) {
        this.id = (byte) id;
    }

    public byte id() {
        return id;
    }
}
