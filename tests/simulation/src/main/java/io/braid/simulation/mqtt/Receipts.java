package io.braid.simulation.mqtt;

import io.braid.simulation.cluster.World;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The messages that have reached the log, a session or a shared subscription. */
final class Receipts {
    private final World world;
    private final Messages messages;
    private final String receiver;
    private final BitSet received = new BitSet();
    private final Map<String, Message> newestBySequence = new HashMap<>();

    Receipts(World world, Messages messages, String receiver) {
        this.world = world;
        this.messages = messages;
        this.receiver = receiver;
    }

    /** Records a message, and returns false if it is a duplicate. */
    boolean add(Message message) {
        boolean first = !received.get(message.id);
        received.set(message.id);
        return first;
    }

    /** Checks the first arrival of a message against those of its sequence. */
    void requireOrder(Message message, String invariant) {
        message.sequence.ifPresent(sequence -> {
            Message previous = newestBySequence.put(sequence, message);
            world.check(
                    previous == null || previous.id < message.id,
                    invariant,
                    () -> receiver + " has " + message + " after " + previous);
        });
    }

    /** Describes the owed messages that have not arrived. A deletion has no payload that could identify it. */
    List<String> missing(Predicate<Message> expected) {
        return messages.stream()
                .filter(message -> message.owed && !received.get(message.id) && !message.payload.isEmpty())
                .filter(expected)
                .map(message -> receiver + " to receive " + message)
                .toList();
    }
}
