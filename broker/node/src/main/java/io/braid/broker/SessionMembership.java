package io.braid.broker;

import io.braid.broker.replication.ClusterView;
import io.braid.image.ClusterImage;
import io.braid.quorum.BrokerSession;
import java.util.concurrent.CompletableFuture;

/** Adapts the broker's controller session to the interface that replication uses. Thread-safe. */
final class SessionMembership implements ClusterView {
    private volatile BrokerSession session;

    /** Call once, before the first image is applied. */
    void bind(BrokerSession to) {
        session = to;
    }

    @Override
    public ClusterImage image() {
        BrokerSession bound = session;
        return bound == null ? ClusterImage.EMPTY : bound.image();
    }

    @Override
    public long brokerEpoch() {
        BrokerSession bound = session;
        return bound == null ? -1 : bound.brokerEpoch();
    }

    @Override
    public void onVersionSeen(long version) {
        BrokerSession bound = session;
        if (bound != null && version > bound.image().version()) {
            bound.catchUp(version);
        }
    }

    @Override
    public CompletableFuture<Void> awaitVersion(long version) {
        BrokerSession bound = session;
        return bound == null ? new CompletableFuture<>() : bound.awaitVersion(version);
    }
}
