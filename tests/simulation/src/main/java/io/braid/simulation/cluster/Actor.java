package io.braid.simulation.cluster;

import io.braid.client.consumer.UnreadableRecordException;
import org.apache.kafka.common.errors.CorruptRecordException;

/** A workload, client or oracle that belongs to one cluster. */
public abstract class Actor {
    protected final Cluster cluster;
    protected final World world;

    protected Actor(Cluster cluster) {
        this.cluster = cluster;
        world = cluster.world;
    }

    /** Polls a consumer. A scan reports the corrupt records that it finds, and the next poll continues. */
    protected void pollDespiteCorruption(Runnable poll) {
        try {
            poll.run();
        } catch (UnreadableRecordException e) {
            world.check(false, "a broker serves no corrupt batch", e::toString);
        } catch (CorruptRecordException e) {
            world.check(cluster.recordsCorrupted, "a consumer reports only real corruption", e::toString);
            world.log("poll failed: " + e);
        }
    }
}
