package io.braid.controller;

import io.braid.image.config.ConfigResourceType;
import java.util.List;
import java.util.Objects;

/**
 * Changes to the configs of one resource. The broker validates keys and values beforehand.
 *
 * @param resourceType the number of a {@link ConfigResourceType}
 * @param resourceName for example a topic, a group, a decimal broker id, or "" for the cluster-wide broker default
 * @param replaceAll whether keys that are not listed are unset (AlterConfigs) or kept (IncrementalAlterConfigs)
 * @param operations at most one per key
 */
public record ConfigChange(byte resourceType, String resourceName, boolean replaceAll, List<Operation> operations) {

    public ConfigChange {
        Objects.requireNonNull(resourceName);
        operations = List.copyOf(operations);
    }

    public ConfigChange(ConfigResourceType type, String resourceName, boolean replaceAll, List<Operation> operations) {
        this(type.id(), resourceName, replaceAll, operations);
    }

    public boolean is(ConfigResourceType type) {
        return resourceType == type.id();
    }

    /** Kafka's {@code AlterConfigOp.OpType}, with its ids. */
    public enum Kind {
        SET((byte) 0),
        DELETE((byte) 1),
        APPEND((byte) 2),
        SUBTRACT((byte) 3);

        private final byte id;

        Kind(byte id) {
            this.id = id;
        }

        public byte id() {
            return id;
        }

        /**
         * Returns the kind with the given id.
         *
         * @throws IllegalArgumentException if the id is unknown
         */
        public static Kind of(byte id) {
            if (id < 0 || id >= values().length) {
                throw new IllegalArgumentException("unknown config operation " + id);
            }
            return values()[id];
        }
    }

    /**
     * An operation on one key.
     *
     * @param value "" for DELETE
     * @param inherited for APPEND and SUBTRACT, the initial list if the key is not set on the resource
     */
    public record Operation(Kind kind, String key, String value, String inherited) {
        public static Operation set(String key, String value) {
            return new Operation(Kind.SET, key, value, "");
        }

        public static Operation delete(String key) {
            return new Operation(Kind.DELETE, key, "", "");
        }
    }
}
