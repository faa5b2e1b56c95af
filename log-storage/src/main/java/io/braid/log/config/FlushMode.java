package io.braid.log.config;

/** Controls whether a write with acks=all is acknowledged before or after an fsync ({@code flush}). */
public enum FlushMode {
    /**
     * Acknowledges a write once the in-sync replicas have it in their page caches. A process crash loses nothing; a
     * simultaneous power failure on all replicas may lose the writes since the last background flush.
     */
    REPLICATED,
    /**
     * Acknowledges a write after a group fsync. Neither a process crash nor a power failure loses an acknowledged
     * write.
     */
    GROUP
}
