package io.braid.broker.mirror.sync;

/**
 * An offset that a group has committed at the source. It has no leader epoch, because the source's epochs mean nothing
 * here, and a Java consumer waits forever for an epoch that is higher than its leader's.
 */
public record SourceOffset(String topic, int partition, long offset, String metadata) {}
