package io.braid.simulation.scale;

import io.braid.client.routing.RoutingTable;

/** A client with a routing table and exactly one outstanding watch request. */
final class Watcher {
    final Host host;
    final int kind;
    final WatchedTopics subscription;
    private final Propagation world;
    private final Follower broker;
    RoutingTable table;

    /** @param kind the client's kind; clients of one kind watch the same topics */
    Watcher(Host host, int kind, WatchedTopics subscription, Propagation world, Follower broker, RoutingTable table) {
        this.host = host;
        this.kind = kind;
        this.subscription = subscription;
        this.world = world;
        this.broker = broker;
        this.table = table;
    }

    void onUpdate(Propagation.Update update, long afterVersion) {
        Fabric fabric = world.fabric;
        fabric.work(host, Host.Worker.METADATA, fabric.costs.route().of(update.bytes()), () -> {
            table = update.table();
            world.onClientUpdated(afterVersion);
            fabric.send(host, broker.host, subscription.requestBytes, () -> broker.onWatch(this));
        });
    }
}
