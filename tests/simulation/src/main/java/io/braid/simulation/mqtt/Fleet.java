package io.braid.simulation.mqtt;

import io.braid.controller.state.MetadataState;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import java.util.HashMap;
import java.util.Map;

/** The knowledge that all devices share: their messages, and the history of the brokers. */
final class Fleet extends Actor {
    /** The names that {@link #ROUTED_TOPIC} stores. */
    static final String ROUTED = "fleet/+/b";

    static final String ROUTED_TOPIC = "mqtt.routed";

    final Messages messages = new Messages(world);

    /** Whether {@link #ROUTED_TOPIC} gains partitions under load, which moves its names and so ends their order. */
    final boolean grows = world.random("mqtt growth").oneIn(4);

    /** By broker id: the last time at which it was fenced, or {@link Message#NEVER} while it is. */
    private final Map<Integer, Long> fencedUntilMs = new HashMap<>();

    private long version = -1;

    Fleet(Cluster cluster) {
        super(cluster);
        cluster.probes.after(
                "controller.state.MetadataState.apply",
                (machine, call, result) ->
                        onImage(((MetadataState.Applied) result).state().image()));
    }

    private void onImage(ClusterImage image) {
        if (image.version() > version) {
            version = image.version();
            for (BrokerImage broker : image.brokers()) {
                fencedUntilMs.merge(
                        broker.id(),
                        broker.fenced() ? Message.NEVER : world.nowMs(),
                        (old, now) -> old == Message.NEVER || broker.fenced() ? now : old);
            }
        }
    }

    /** Returns whether a node has served, and has not been fenced, since a time. */
    boolean hasServedSince(Machine machine, long sinceMs) {
        return machine.isServing() && machine.startedMs() < sinceMs && fencedUntilMs.get(machine.id) < sinceMs;
    }

    /** Returns whether no fault has struck in this run, so that nothing excuses an error or a delay. */
    boolean isCalm() {
        return world.faults() == 0;
    }

    /** Returns whether a message must keep its order among those of its publisher and name. */
    boolean isOrdered(Message message) {
        return !(grows && message.matches(ROUTED));
    }
}
