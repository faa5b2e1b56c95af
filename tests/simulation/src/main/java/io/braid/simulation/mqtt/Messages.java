package io.braid.simulation.mqtt;

import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** All messages and wills of a run, in the order of their creation. */
final class Messages {
    private final World world;
    private final List<Message> all = new ArrayList<>();

    Messages(World world) {
        this.world = world;
    }

    Message create(String name, int qos, boolean retained, SeededRandom random) {
        return add(name, qos, retained, nextId() + ":" + "x".repeat(random.below(random.oneIn(50) ? 20_000 : 50)));
    }

    /** Creates a message that deletes the retained message of a name. */
    Message createDeletion(String name, int qos) {
        return add(name, qos, true, "");
    }

    private Message add(String name, int qos, boolean retained, String payload) {
        Message message = new Message(nextId(), name, qos, retained, payload);
        all.add(message);
        return message;
    }

    int nextId() {
        return all.size();
    }

    Stream<Message> stream() {
        return all.stream();
    }

    void onAcknowledged(Message message) {
        message.owed = true;
        message.acknowledgedMs = world.nowMs();
        world.tally.count("MQTT messages acknowledged with QoS " + message.qos);
    }

    /** Checks a payload that a subscriber or a consumer received, and returns its message. */
    Message find(String name, String payload) {
        Message message = all.get(Integer.parseInt(payload, 0, payload.indexOf(':'), 10));
        world.check(
                message.name.equals(name) && message.payload.equals(payload),
                "an MQTT message keeps its name and payload",
                () -> message + " arrived as " + name);
        message.seen = true;
        requireAllowed(message);
        return message;
    }

    /** Requires that a message has never appeared, and never will. */
    void forbid(Message message, String invariant) {
        message.forbiddenBy = Optional.of(invariant);
        requireAllowed(message);
    }

    private void requireAllowed(Message message) {
        message.forbiddenBy.ifPresent(invariant -> world.check(!message.seen, invariant, message::toString));
    }
}
