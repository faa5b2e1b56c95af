package io.braid.simulation.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.World;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Keeps one subscription in a persistent session, and adds and removes a second. A member of a shared subscription has only the first. */
final class Subscriber implements Role {
    private static final List<String> FILTERS =
            List.of("fleet/#", "fleet/+/a", "fleet/+/b", "+/+/will", "fleet/publisher-0/#", "fleet/publisher-1/a");

    private static final int REQUEST_ID = 1;

    private final World world;
    private final Messages messages;
    private final String name;
    private final Receipts receipts;
    private final SeededRandom random;
    private final int qos;

    /** The prefix {@code $share/NAME/}, or empty. */
    private final String share;

    private final String main;
    private final String extra;

    /** By confirmed filter: the id of the first message that was created after its SUBACK. */
    private final Map<String, Integer> owedFrom = new TreeMap<>();

    /** The packet ids of the QoS 2 messages without a PUBREL. */
    private final Set<Integer> unreleased = new HashSet<>();

    /** The change that the session has not confirmed. Each connection repeats it. */
    private Optional<Change> change;

    private boolean changing;

    private record Change(String filter, boolean subscribes) {}

    Subscriber(World world, Messages messages, String name) {
        this(world, messages, name, new Receipts(world, messages, name), "", world.random(name + " filter"));
    }

    /** @param filters selects the filters, so the members of a shared subscription need equal generators */
    Subscriber(World world, Messages messages, String name, Receipts receipts, String share, SeededRandom filters) {
        this.world = world;
        this.messages = messages;
        this.name = name;
        this.receipts = receipts;
        this.share = share;
        random = world.random(name);
        qos = (int) random.between(1, 2);
        main = filters.pick(filters.oneIn(2) || !share.isEmpty() ? FILTERS.subList(0, 2) : FILTERS);
        extra = filters.pick(FILTERS.stream().filter(one -> !one.equals(main)).toList());
        change = Optional.of(new Change(main, true));
    }

    @Override
    public void onConnected(Link link) {
        // Many applications subscribe after every CONNACK, which must not discard their backlog.
        if (change.isEmpty() && world.isWriting() && random.oneIn(3)) {
            change = Optional.of(new Change(main, true));
        }
        changing = false;
        request(link);
    }

    @Override
    public void act(Link link) {
        if (change.isEmpty() && share.isEmpty() && world.isWriting() && random.oneIn(25)) {
            change = Optional.of(new Change(extra, owedFrom.remove(extra) == null));
        }
        request(link);
    }

    private void request(Link link) {
        change.filter(unused -> !changing).ifPresent(next -> {
            changing = true;
            world.log("requests " + next + " with QoS " + qos);
            link.send(
                    next.subscribes
                            ? MqttMessageBuilders.subscribe()
                                    .messageId(REQUEST_ID)
                                    .addSubscription(MqttQoS.valueOf(qos), share + next.filter)
                                    .build()
                            : MqttMessageBuilders.unsubscribe()
                                    .messageId(REQUEST_ID)
                                    .addTopicFilter(next.filter)
                                    .build());
        });
    }

    @Override
    public void onPacket(Link link, MqttMessage packet) {
        if (packet instanceof MqttPublishMessage publish) {
            onPublish(link, publish);
        } else if (packet.fixedHeader().messageType() == MqttMessageType.PUBREL) {
            world.log("receives PUBREL " + Link.packetId(packet));
            unreleased.remove(Link.packetId(packet));
            link.reply(MqttMessageType.PUBCOMP, Link.packetId(packet));
        } else {
            world.log("receives " + packet.fixedHeader().messageType() + " " + packet.payload());
            if (packet instanceof MqttSubAckMessage confirmation) {
                // Few applications repeat a rejected SUBSCRIBE, so a fault must close the connection instead.
                world.check(
                        confirmation.payload().grantedQoSLevels().get(0) == (share.isEmpty() ? qos : 1),
                        "a valid subscription is granted",
                        () -> name + ": " + packet);
                owedFrom.putIfAbsent(change.orElseThrow().filter, messages.nextId());
            }
            change = Optional.empty();
            changing = false;
        }
    }

    private void onPublish(Link link, MqttPublishMessage packet) {
        Message message = messages.find(
                packet.variableHeader().topicName(), packet.payload().toString(UTF_8));
        int packetId = packet.variableHeader().packetId();
        int level = packet.fixedHeader().qosLevel().value();
        world.log("receives " + message + " as packet " + packetId);
        world.check(
                (message.matches(main) || (share.isEmpty() && message.matches(extra)))
                        && level == Math.min(message.qos, share.isEmpty() ? qos : 1),
                "a delivery matches its subscription",
                () -> name + " received " + message + " with QoS " + level);
        link.reply(level == 1 ? MqttMessageType.PUBACK : MqttMessageType.PUBREC, packetId);
        if (level == 2 && !unreleased.add(packetId)) {
            world.tally.count("MQTT redeliveries with QoS 2");
            return;
        }
        world.tally.count(share.isEmpty() ? "MQTT deliveries with QoS " + level : "MQTT deliveries to a share");
        if (!receipts.add(message)) {
            world.check(level < 2, "a QoS 2 message is delivered once", () -> name + " has " + message + " again");
        } else if (share.isEmpty() && isExpected(message)) {
            receipts.requireOrder(message, "MQTT messages are delivered in order");
        }
    }

    private boolean isExpected(Message message) {
        return owedFrom.entrySet().stream()
                .anyMatch(filter -> message.id >= filter.getValue() && message.matches(filter.getKey()));
    }

    @Override
    public List<String> missing() {
        if (change.isPresent() || !unreleased.isEmpty()) {
            return List.of(name + " to complete " + change + " and the packets " + unreleased);
        }
        return receipts.missing(this::isExpected);
    }
}
