package io.braid.simulation.cluster;

/** A workload, client or oracle that belongs to one cluster. */
public abstract class Actor {
    protected final Cluster cluster;
    protected final World world;

    protected Actor(Cluster cluster) {
        this.cluster = cluster;
        world = cluster.world;
    }
}
