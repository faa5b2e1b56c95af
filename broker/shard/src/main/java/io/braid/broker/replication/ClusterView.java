package io.braid.broker.replication;

import io.braid.image.ClusterImage;
import java.util.concurrent.CompletableFuture;

/** This broker's knowledge of the cluster. Thread-safe. */
public interface ClusterView {
    /** Returns this broker's latest metadata image. */
    ClusterImage image();

    /** Returns the epoch of this broker's current registration, or -1. */
    long brokerEpoch();

    /**
     * Reports a peer's metadata version, which triggers a fetch if it is newer than ours. Otherwise the call is cheap.
     */
    void onVersionSeen(long version);

    /** Returns a future that completes when {@link #image} has reached the version. It may complete late or never. */
    CompletableFuture<Void> awaitVersion(long version);
}
