package io.braid.broker.replication;

/** Verifies this broker's logs on request, in the background. Thread-safe. */
public interface LogVerifier {
    /** Returns whether a log's segments have been found intact since a version of its shard, and otherwise requests that pass. */
    boolean verify(int shardId, int version);

    /** Like {@link #verify}, unless the scrub is disabled. */
    void suggest(int shardId, int version);
}
