package io.braid.image.placement;

/** The purpose of a pool's shards. */
public enum PoolClass {
    ORDINARY,
    /** Internal and compacted topics. If they shared shards with busy topics, every segment would need rewriting. */
    INTERNAL_AND_COMPACTED,

    /** One shard whose replicas an operator has chosen. Only explicit assignments place partitions in it. */
    PINNED
}
