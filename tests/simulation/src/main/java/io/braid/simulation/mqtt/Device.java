package io.braid.simulation.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.io.IOException;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * A client that connects to random nodes, plays its {@link Role}, and ends its connections in every possible way. It checks its
 * session's survival and ownership, and decides which of its wills must appear. Owned by its thread.
 */
final class Device extends Actor {
    enum Kind {
        /** Resumes one session. */
        PERSISTENT,
        /** Starts a new session under the same client id. */
        CLEAN,
        /** Uses each client id once, so that no takeover publishes its will. */
        VISITOR
    }

    private enum Ending {
        DISCONNECT,
        CLOSE,
        /** Loses the node's last packets, and closes. */
        DEAF,
        /** Loses its own last packets, and closes. */
        MUTE,
        /** Leaves the connection open, for a takeover or the keep alive to end. */
        ABANDON
    }

    private static final long TIMEOUT_MS = 6_000;
    private static final long PING_MS = 2_000;

    /** The time in which a replaced connection must close: without any fault, and after the last one. */
    private static final long CALM_TAKEOVER_MS = 2_000;

    private static final long TAKEOVER_MS = 45_000;

    private final Fleet fleet;
    private final String name;
    private final Kind kind;
    private final Role role;
    private final Optional<String> willName;
    private final SeededRandom random;
    private final boolean version5;

    /** Frequent reconnections would hide a connection that has stalled, so some devices rarely end theirs. */
    private final long maxStayMs;

    /** The earlier and competing connections with this client id, which the nodes must close. */
    private final List<Link> rivals = new ArrayList<>();

    private Selector selector;
    private Link link;
    private boolean hasSession;

    /** Whether a CONNECT without a response may still take the session over. */
    private boolean contested;

    private boolean finished;
    private long packets;
    private long heardMs;
    private long nextPingMs;
    private long nextActionMs;

    /** @param willName the name of each connection's will, which is retained if it starts with {@link Watcher#PREFIX} */
    Device(Cluster cluster, Fleet fleet, String name, Kind kind, Role role, Optional<String> willName) {
        super(cluster);
        this.fleet = fleet;
        this.name = name;
        this.kind = kind;
        this.role = role;
        this.willName = willName;
        random = world.random(name + " connections");
        version5 = random.nextBoolean();
        maxStayMs = kind == Kind.PERSISTENT ? random.pick(List.of(500, 3_000, 3_000, 60_000)) : 4_000;
        world.spawn(name, this::run);
    }

    private void run() throws IOException, InterruptedException {
        selector = Selector.open();
        for (int visit = 0; kind != Kind.VISITOR || world.isWriting(); visit++) {
            visit(kind == Kind.VISITOR ? name + "-" + visit : name);
            link = null;
            long offlineMs = random.oneIn(3) ? 1 : random.between(10, random.oneIn(6) ? 5_000 : 400);
            serve(offlineMs, () -> false);
        }
        finished = true;
        Thread.sleep(Long.MAX_VALUE); // The end of the process would close the abandoned connections.
    }

    private void visit(String clientId) throws IOException {
        Ending ending = random.pick(List.of(Ending.values()));
        Optional<Message> will = willName.map(this::createWill);
        link = connect(clientId, will, kind == Kind.VISITOR && ending == Ending.ABANDON ? 3 : 0);
        if (kind != Kind.VISITOR && world.isWriting() && random.oneIn(10)) {
            rivals.add(connect(clientId, Optional.empty(), 0));
            contested = true;
        }
        serve(TIMEOUT_MS, () -> !link.isOpen() || link.isAccepted());
        if (!link.isAccepted()) {
            world.check(!fleet.isCalm() || contested, "a healthy node accepts a device", link::toString);
            contested = kind != Kind.VISITOR;
            link.close();
            return;
        }
        serve(random.between(50, maxStayMs), this::isLost);
        // The steps of a message take milliseconds, so a random time would rarely end a connection between them.
        long lastPacket = packets + random.below(4);
        serve(random.below(2_000), () -> isLost() || packets >= lastPacket);
        while (kind != Kind.VISITOR && !world.isWriting() && !isLost()) {
            serve(TIMEOUT_MS, this::isLost);
        }
        boolean disconnects = ending == Ending.DISCONNECT && !isLost();
        if (isLost()) {
            world.log("lost " + link);
            world.check(!fleet.isCalm() || contested, "a healthy node keeps a connection", link::toString);
            link.close();
        } else {
            end(ending);
        }
        will.ifPresent(one -> decide(one, disconnects));
    }

    private Message createWill(String to) {
        Message will = fleet.messages.create(to, (int) random.between(1, 2), to.startsWith(Watcher.PREFIX), random);
        will.storedOnce = true;
        will.replacedFrom = Message.NEVER;
        return will;
    }

    private Link connect(String clientId, Optional<Message> will, int keepAliveSeconds) throws IOException {
        MqttProperties session = new MqttProperties();
        MqttProperties delay = new MqttProperties();
        if (kind != Kind.CLEAN) {
            int expirySeconds = kind == Kind.PERSISTENT ? 3_600 : random.below(4);
            session.add(new IntegerProperty(MqttProperties.SESSION_EXPIRY_INTERVAL, expirySeconds));
        }
        if (random.oneIn(2)) {
            session.add(new IntegerProperty(MqttProperties.RECEIVE_MAXIMUM, (int) random.between(1, 8)));
        }
        if (kind == Kind.VISITOR) {
            delay.add(new IntegerProperty(MqttProperties.WILL_DELAY_INTERVAL, random.below(3)));
        }
        var packet = MqttMessageBuilders.connect()
                .protocolVersion(version5 ? MqttVersion.MQTT_5 : MqttVersion.MQTT_3_1_1)
                .clientId(clientId)
                .cleanSession(kind != Kind.PERSISTENT)
                .keepAlive(keepAliveSeconds)
                .properties(session);
        will.ifPresent(one -> packet.willFlag(true)
                .willTopic(one.name)
                .willMessage(one.payload.getBytes(UTF_8))
                .willQoS(MqttQoS.valueOf(one.qos))
                .willRetain(one.retained)
                .willProperties(delay));
        Link opened = new Link(selector, random.pick(cluster.machines), world.nowMs());
        opened.send(packet.build());
        world.log("connects to " + opened.machine + " as " + clientId + (version5 ? " with version 5" : "")
                + will.map(one -> ", with the will " + one).orElse(""));
        return opened;
    }

    private boolean isLost() {
        return !link.isOpen() || world.nowMs() - heardMs > TIMEOUT_MS;
    }

    private void end(Ending ending) throws IOException {
        world.log("ends " + link + " by " + ending);
        if (ending == Ending.ABANDON) {
            if (kind == Kind.VISITOR) {
                link.freeze();
            } else {
                rivals.add(link);
            }
            return;
        }
        if (ending == Ending.DISCONNECT) {
            link.send(MqttMessage.DISCONNECT);
            link.deaf = true;
        }
        link.deaf |= ending == Ending.DEAF;
        link.mute = ending == Ending.MUTE || ending == Ending.DISCONNECT;
        if (ending != Ending.CLOSE) {
            serve(ending == Ending.DISCONNECT ? TIMEOUT_MS : random.between(1, 1_000), () -> !link.isOpen());
        }
        link.close();
    }

    /** Decides whether the will of the connection that has just ended must appear, must not, or may. */
    private void decide(Message will, boolean disconnected) {
        will.replacedFrom = fleet.messages.nextId();
        if (!disconnected) {
            will.owed = true;
            world.tally.count("MQTT wills required");
            return;
        }
        // The node must not have had another reason to close the connection before it read the DISCONNECT.
        boolean undisturbed = world.quietMsSince(link.openedMs) == world.nowMs() - link.openedMs;
        if (link.wasClosedByNode()
                && fleet.hasServedSince(link.machine, link.openedMs)
                && (kind == Kind.VISITOR || (undisturbed && !contested))) {
            fleet.messages.forbid(will, "a clean disconnect discards the will");
            world.tally.count("MQTT wills forbidden");
        }
    }

    /** Handles all connections until a time has passed or a condition holds. */
    private void serve(long durationMs, BooleanSupplier done) throws IOException {
        long endMs = world.nowMs() + durationMs;
        while (true) {
            if (world.nowMs() >= nextActionMs) {
                act();
            }
            rivals.forEach(this::watch);
            rivals.removeIf(rival -> !rival.isOpen());
            if (link != null) {
                exchange();
            }
            if (done.getAsBoolean() || world.nowMs() >= endMs) {
                return;
            }
            selector.select(Math.max(1, Math.min(endMs, nextActionMs) - world.nowMs()));
            selector.selectedKeys().clear();
        }
    }

    /** Handles packets until none has arrived, and sends the replies. */
    private void exchange() {
        for (List<MqttMessage> arrived = link.exchange(); !arrived.isEmpty(); arrived = link.exchange()) {
            heardMs = world.nowMs();
            arrived.forEach(this::onPacket);
        }
    }

    private void act() {
        nextActionMs = world.nowMs() + random.between(1, 600);
        Optional<Link> current = Optional.ofNullable(link).filter(Link::isAccepted);
        current.ifPresent(role::act);
        if (world.nowMs() >= nextPingMs) {
            nextPingMs = world.nowMs() + PING_MS;
            Stream.concat(current.stream(), rivals.stream()).forEach(each -> each.send(MqttMessage.PINGREQ));
        }
    }

    private void onPacket(MqttMessage packet) {
        switch (packet.fixedHeader().messageType()) {
            case CONNACK -> onConnAck((MqttConnAckMessage) packet);
            case PINGRESP -> {}
            case DISCONNECT -> {
                world.log("is disconnected: " + packet.variableHeader());
                link.close();
            }
            default -> {
                world.check(link.isAccepted(), "CONNACK is a node's first packet", packet::toString);
                packets++;
                role.onPacket(link, packet);
            }
        }
    }

    private void onConnAck(MqttConnAckMessage packet) {
        world.log("receives " + packet.variableHeader());
        if (packet.variableHeader().connectReturnCode() != MqttConnectReturnCode.CONNECTION_ACCEPTED) {
            link.close();
            return;
        }
        boolean present = packet.variableHeader().isSessionPresent();
        world.check(present || !hasSession, "a persistent session survives", () -> name + " has none on " + link);
        world.check(!present || kind == Kind.PERSISTENT, "a clean start has no session", () -> name + " on " + link);
        world.tally.count(present ? "MQTT sessions resumed" : "MQTT sessions started");
        hasSession = kind == Kind.PERSISTENT;
        link.acceptedMs = world.nowMs();
        nextPingMs = world.nowMs();
        role.onConnected(link);
    }

    /** Requires that a rival and the current connection do not both stay open. The rival acknowledges nothing. */
    private void watch(Link rival) {
        if (rival.exchange().stream().anyMatch(MqttConnAckMessage.class::isInstance)) {
            rival.acceptedMs = world.nowMs();
        }
        if (rival.isOpen() && rival.isAccepted() && link != null && link.isOpen() && link.isAccepted()) {
            world.check(
                    world.quietMsSince(Math.max(rival.acceptedMs, link.acceptedMs))
                            <= (fleet.isCalm() ? CALM_TAKEOVER_MS : TAKEOVER_MS),
                    "a session has one owner",
                    () -> name + " has " + rival + " and " + link);
        }
    }

    /** Describes the events that must still happen before the run ends. */
    List<String> missing() {
        List<String> missing = new ArrayList<>(role.missing());
        if (kind == Kind.VISITOR ? !finished : link == null || !link.isAccepted()) {
            missing.add(name + (kind == Kind.VISITOR ? " to leave" : " to connect"));
        }
        rivals.forEach(rival -> missing.add(name + " to lose " + rival));
        return missing;
    }
}
