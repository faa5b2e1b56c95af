package io.braid.image;

/** The purpose of a pool's shards. The ids are persisted. */
public enum PoolClass {
    ORDINARY((byte) 0),
    /** Internal and compacted topics. If they shared shards with busy topics, every segment would need rewriting. */
    INTERNAL_AND_COMPACTED((byte) 1),

    /** One shard whose replicas an operator has chosen. Only explicit assignments place partitions in it. */
    PINNED((byte) 2);

    private final byte id;

    PoolClass(byte id) {
        this.id = id;
    }

    public byte id() {
        return id;
    }

    /**
     * Returns the class with the given id.
     *
     * @throws IllegalArgumentException if the id is unknown
     */
    public static PoolClass of(byte id) {
        for (PoolClass each : values()) {
            if (each.id == id) {
                return each;
            }
        }
        throw new IllegalArgumentException("unknown pool class " + id);
    }
}
