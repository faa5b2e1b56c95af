package io.braid.broker.shard.replica;

import io.braid.log.config.Durability;
import io.braid.protocol.Principal;
import java.nio.ByteBuffer;
import org.apache.kafka.common.Uuid;

/** A client's batch, with the results of its authorization and validation. Owned like any {@link PartitionAppend}. */
public final class ClientAppend extends FencedAppend {
    private Principal user = Principal.ANONYMOUS;
    private long placement;
    private int[] keyHashes;

    public ClientAppend(Uuid topicId, int partition, ByteBuffer batch, Durability durability, long logAppendTimeMs) {
        super(topicId, partition, batch, durability, logAppendTimeMs);
    }

    /** Sets the user who is charged if the batch opens a transaction. */
    public ClientAppend sentBy(Principal sender) {
        user = sender;
        return this;
    }

    Principal user() {
        return user;
    }

    /**
     * Describes the keys of the batch.
     *
     * @param fingerprint the key placement against which the batch was validated
     * @param hashes the hash of each key, or null if they are unknown
     */
    public ClientAppend withKeys(long fingerprint, int[] hashes) {
        placement = fingerprint;
        keyHashes = hashes;
        return this;
    }

    int[] keyHashes() {
        return keyHashes;
    }

    @Override
    boolean isFenced(int leaderEpoch) {
        return super.isFenced(leaderEpoch)
                || (fence() != null && (fence().hasMoved(topicId(), partition()) || hasOtherPlacement()));
    }

    private boolean hasOtherPlacement() {
        boolean conditional = !conditions().keys().isEmpty();
        return placement != 0 && fence().hasOtherPlacement(topicId(), placement, conditional);
    }

    /** Returns whether the partition is being restored. */
    boolean awaitsRestore() {
        return fence() != null && fence().isRestoring(topicId(), partition());
    }
}
