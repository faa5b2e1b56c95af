package io.braid.simulation.mqtt;

import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.World;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Publishes bursts with QoS 1 and 2, and reuses each packet id as soon as it is free. With a persistent session, it resends unfinished
 * packets, and keeps a retained status that its will replaces.
 */
final class Publisher implements Role {
    private final World world;
    private final Fleet fleet;
    private final String name;
    private final boolean persistent;
    private final SeededRandom random;
    private final int window;
    private final List<Integer> levels;

    /** By packet id, in the order of sending: the messages without a PUBACK or PUBREC. */
    private final Map<Integer, Message> unacknowledged = new LinkedHashMap<>();

    /** The packet ids without a PUBCOMP. */
    private final Set<Integer> released = new LinkedHashSet<>();

    private int session;

    /** The number of messages that wait for a free packet id. */
    private int burst;

    Publisher(World world, Fleet fleet, String name, boolean persistent) {
        this.world = world;
        this.fleet = fleet;
        this.name = name;
        this.persistent = persistent;
        random = world.random(name);
        window = random.pick(List.of(1, 3, 8));
        levels = random.pick(List.of(List.of(1), List.of(2), List.of(1, 2), List.of(1, 1, 2)));
    }

    /** Returns the name of the retained status. */
    static String status(String publisher) {
        return Watcher.PREFIX + publisher;
    }

    @Override
    public void onConnected(Link link) {
        if (!persistent) {
            unacknowledged.clear();
            released.clear();
            session++;
            return;
        }
        released.forEach(packetId -> link.reply(MqttMessageType.PUBREL, packetId));
        unacknowledged.forEach((packetId, message) -> {
            world.tally.count("MQTT messages resent with QoS " + message.qos);
            world.log("resends " + message + " as packet " + packetId);
            link.publish(message, packetId, true);
        });
        publish(link, fleet.messages.create(status(name), random.pick(levels), true, random));
    }

    @Override
    public void act(Link link) {
        burst = random.below(random.oneIn(8) ? 25 : 5);
        continueBurst(link);
    }

    private void continueBurst(Link link) {
        for (; burst > 0 && world.isWriting() && inFlight() < window; burst--) {
            publish(link, next(random.pick(levels)));
        }
    }

    private Message next(int qos) {
        if (persistent && random.oneIn(8)) {
            return random.oneIn(5)
                    ? fleet.messages.createDeletion(status(name), qos)
                    : fleet.messages.create(status(name), qos, true, random);
        }
        return fleet.messages.create("fleet/" + name + (random.oneIn(3) ? "/b" : "/a"), qos, false, random);
    }

    private int inFlight() {
        return unacknowledged.size() + released.size();
    }

    private void publish(Link link, Message message) {
        int packetId = 1;
        while (unacknowledged.containsKey(packetId) || released.contains(packetId)) {
            packetId++;
        }
        if (fleet.isOrdered(message)) {
            message.sequence = Optional.of(message.name + " " + session);
        }
        unacknowledged.put(packetId, message);
        world.log("publishes " + message + " as packet " + packetId);
        link.publish(message, packetId, false);
    }

    @Override
    public void onPacket(Link link, MqttMessage packet) {
        MqttMessageType type = packet.fixedHeader().messageType();
        int packetId = Link.packetId(packet);
        world.log("receives " + type + " " + packetId);
        if (type == MqttMessageType.PUBCOMP) {
            world.check(released.remove(packetId), "a PUBCOMP follows a PUBREL", packet::toString);
        } else {
            onAcknowledgment(link, packet, type, packetId);
        }
        continueBurst(link);
    }

    private void onAcknowledgment(Link link, MqttMessage packet, MqttMessageType type, int packetId) {
        Optional<Integer> oldest = unacknowledged.keySet().stream().findFirst();
        Message message = unacknowledged.remove(packetId);
        world.check(
                oldest.equals(Optional.of(packetId))
                        && type == (message.qos == 1 ? MqttMessageType.PUBACK : MqttMessageType.PUBREC),
                "acknowledgments follow the order of the messages",
                () -> name + " expected packet " + oldest + ", but received " + packet);
        // Clients do not resend a rejected message, so a fault must close the connection instead.
        world.check(
                Byte.toUnsignedInt(((MqttPubReplyMessageVariableHeader) packet.variableHeader()).reasonCode()) < 0x80,
                "a valid message is never rejected",
                () -> message + ": " + packet);
        fleet.messages.onAcknowledged(message);
        if (type == MqttMessageType.PUBREC) {
            released.add(packetId);
            link.reply(MqttMessageType.PUBREL, packetId);
        }
    }

    @Override
    public List<String> missing() {
        return inFlight() == 0
                ? List.of()
                : List.of(name + " to complete " + unacknowledged + " and the releases " + released);
    }
}
