package io.braid.simulation.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.World;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Subscribes to the publishers' statuses, and checks the retained messages. It then publishes a marker to itself, which must arrive
 * after the last of them.
 */
final class Watcher implements Role {
    static final String PREFIX = "status/";

    /** The age up to which a deposed leader may omit a record from a read by key. */
    static final long STALE_MS = 2_000;

    private static final String MARKER = PREFIX + "marker";
    private static final String LATEST = "a retained message is the latest";

    private final World world;
    private final Fleet fleet;
    private final List<String> names;
    private final SeededRandom random;

    /** By name: the retained messages since the last SUBSCRIBE. */
    private final Map<String, Message> received = new HashMap<>();

    private Optional<Message> marker = Optional.empty();

    /** The messages that were acknowledged before this time must be visible to the last SUBSCRIBE. */
    private long visibleMs;

    private boolean busy = true;

    Watcher(World world, Fleet fleet, String name, List<String> names) {
        this.world = world;
        this.fleet = fleet;
        this.names = names;
        random = world.random(name);
    }

    @Override
    public void onConnected(Link link) {
        busy = true;
        marker = Optional.empty();
        received.clear();
        visibleMs = world.nowMs() - (fleet.isCalm() ? 0 : STALE_MS);
        var packet = MqttMessageBuilders.subscribe().messageId(1);
        if (random.oneIn(3)) {
            names.forEach(name -> packet.addSubscription(MqttQoS.AT_MOST_ONCE, name));
            packet.addSubscription(MqttQoS.AT_MOST_ONCE, MARKER);
        } else {
            packet.addSubscription(MqttQoS.AT_MOST_ONCE, PREFIX + random.pick(List.of("#", "+")));
        }
        link.send(packet.build());
    }

    @Override
    public void onPacket(Link link, MqttMessage packet) {
        if (packet instanceof MqttSubAckMessage) {
            marker = Optional.of(fleet.messages.create(MARKER, 0, false, random));
            link.publish(marker.get(), 0, false);
        } else if (packet instanceof MqttPublishMessage publish) {
            String payload = publish.payload().toString(UTF_8);
            boolean retained = publish.fixedHeader().isRetain();
            world.check(!retained || !payload.isEmpty(), "an empty message is not retained", publish::toString);
            if (!payload.isEmpty()) {
                onMessage(fleet.messages.find(publish.variableHeader().topicName(), payload), retained);
            }
        }
    }

    private void onMessage(Message message, boolean retained) {
        if (retained) {
            world.log("receives the retained " + message);
            world.check(
                    busy && message.retained && received.put(message.name, message) == null,
                    "a name has one retained message, which precedes the others",
                    message::toString);
            Optional<Message> newer = newestVisible(message.name).filter(newest -> newest.id >= message.replacedFrom);
            world.check(newer.isEmpty(), LATEST, () -> message + " was replaced by " + newer.orElseThrow());
            world.tally.count("MQTT retained messages checked");
        } else if (marker.equals(Optional.of(message))) {
            names.stream().filter(name -> !received.containsKey(name)).forEach(this::requireDeleted);
            busy = false;
        }
    }

    private void requireDeleted(String name) {
        newestVisible(name)
                .ifPresent(newest -> world.check(
                        fleet.messages.stream()
                                .filter(other -> other.name.equals(name) && other.payload.isEmpty())
                                .anyMatch(deletion -> deletion.id >= newest.id),
                        LATEST,
                        () -> "no retained message arrived after " + newest));
    }

    private Optional<Message> newestVisible(String name) {
        return fleet.messages.stream()
                .filter(message -> message.name.equals(name) && message.acknowledgedMs < visibleMs)
                .reduce((older, newer) -> newer);
    }

    @Override
    public List<String> missing() {
        return busy ? List.of("the retained messages") : List.of();
    }
}
