package io.braid.broker.mqtt;

import io.braid.broker.access.Caller;
import io.braid.broker.config.key.MqttKeys;
import io.braid.broker.data.Sender;
import io.braid.broker.quota.HolderQuotas;
import io.braid.image.TopicImage;
import io.braid.protocol.records.CommandId;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/**
 * Stores the messages of one connection, and acknowledges them in order. The writer does not order concurrent appends, so a
 * <em>round</em> of messages starts only after the previous one has finished. Owned by the connection's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // each failure closes the connection
final class Publisher {
    private static final int MAX_ROUND_BYTES = 256 << 10;
    private static final int OBJECT_BYTES = 300;
    private static final int HEADER_OBJECT_BYTES = 80;
    private static final int RECEIVED_BYTES = 80;

    /** A rejection makes the writer repeat the other appends of its batch one by one, so the faulty client pauses. */
    private static final int PENALTY_MS = 50;

    private static final int MAX_PAUSE_MS = 1_000;

    /** The number of a received message that is known to be stored. */
    private static final long STORED = 0;

    /** A number ends with its message's partition, the only one that knows its id even if the topic gains others. */
    private static final int PARTITION_BITS = 31;

    /** Marks the number of several messages in one append. A client repeats them one by one, so the first repetition fences that append. */
    private static final long SHARED = 1L << 62;

    private static final class Publication {
        String name;
        int qos;
        int packetId;
        TopicImage topic;
        int partition;
        MessageStore.Entry entry;
        int heapBytes;

        /** Whether it repeats a message with QoS 2 that an earlier packet has brought. */
        boolean repeated;

        /** The commit of its number, or null. */
        CompletableFuture<Void> registered;

        Rejection rejection;
    }

    private record Destination(String topic, int partition) {}

    private final Connection connection;
    private final Worker worker;
    private final MessageHeaders headers;
    private final long generation;
    private final int maxInFlight;
    private final ArrayDeque<Publication> queue = new ArrayDeque<>(1);

    /** See {@link Received}. */
    private final Map<Integer, Long> received;

    private long receivedCount;
    private String[] aliases;
    private int unacknowledged;
    private boolean storing;
    private long pauseMs;

    Publisher(Connection connection, SessionState state) {
        this.connection = connection;
        this.worker = connection.worker;
        this.headers = new MessageHeaders(connection.clientId, connection.access.owner());
        this.generation = state.generation();
        this.maxInFlight = worker.server.values.get(MqttKeys.MAX_INFLIGHT);
        this.received = new TreeMap<>(state.received().numbers());
        this.receivedCount = state.received().count();
        connection.lease.add((long) RECEIVED_BYTES * received.size());
    }

    Received snapshot() {
        return new Received(receivedCount, received);
    }

    boolean isIdle() {
        return !storing && queue.isEmpty();
    }

    void onPublish(MqttPublishMessage packet) {
        MqttFixedHeader flags = packet.fixedHeader();
        MqttProperties properties = packet.variableHeader().properties();
        Publication next = new Publication();
        next.qos = flags.qosLevel().value();
        next.packetId = packet.variableHeader().packetId();
        next.name = resolve(packet.variableHeader().topicName(), properties);
        if ((next.qos == 0 && flags.isDup())
                || Packets.value(properties, MqttProperties.SUBSCRIPTION_IDENTIFIER) != null) {
            throw Reason.PROTOCOL_ERROR.because("a PUBLISH has a subscription identifier, or DUP with QoS 0");
        }
        Header[] all = headers.of(next.qos, flags.isRetain(), properties);
        byte[] key = Utils.utf8(next.name);
        next.entry = new MessageStore.Entry(
                new SimpleRecord(worker.runtime.wallMs(), key, ByteBufUtil.getBytes(packet.content()), all),
                flags.isRetain());
        next.heapBytes = OBJECT_BYTES
                + flags.remainingLength()
                + key.length
                + headers.senderBytes()
                + HEADER_OBJECT_BYTES * (all.length - 2);
        try {
            connection.access.checkName(next.name);
            next.topic = worker.messages.topicOf(next.name);
            next.partition = next.topic.keyPlacement().partitionOf(key);
        } catch (Rejection e) {
            next.rejection = e;
        }
        admit(next);
        queue.add(next);
        connection.hold(next.heapBytes);
    }

    private String resolve(String name, MqttProperties properties) {
        int alias = (int) Packets.number(properties, MqttProperties.TOPIC_ALIAS, -1);
        if (alias == 0 || alias > Packets.MAX_ALIASES) {
            throw Reason.INVALID_ALIAS.because("the topic alias " + alias + " is not from 1 to " + Packets.MAX_ALIASES);
        }
        String known = alias < 0 || aliases == null ? null : aliases[alias - 1];
        if (name.isEmpty()) {
            if (known == null) {
                throw Reason.PROTOCOL_ERROR.because("a PUBLISH has neither a topic nor a known alias");
            }
            return known;
        }
        if (alias > 0) {
            if (!connection.lease.tryAdd(2L * (name.length() - (known == null ? 0 : known.length())))) {
                throw connection.lease.exhausted();
            }
            aliases = aliases == null ? new String[Packets.MAX_ALIASES] : aliases;
            aliases[alias - 1] = name;
        }
        return name;
    }

    /** Enforces the Receive Maximum, and gives a new message with QoS 2 the number that identifies its append. */
    private void admit(Publication next) {
        next.repeated = next.qos == 2 && received.containsKey(next.packetId);
        if (next.qos > 0
                && !next.repeated
                && connection.packets.version5
                && unacknowledged + received.size() >= maxInFlight) {
            throw Reason.RECEIVE_MAXIMUM_EXCEEDED.because(
                    "more than " + maxInFlight + " messages are in flight; wait for their acknowledgments");
        }
        if (next.qos == 1) {
            unacknowledged++;
        } else if (next.qos == 2 && !next.repeated) {
            if (!connection.lease.tryAdd(RECEIVED_BYTES)) {
                throw connection.lease.exhausted();
            }
            received.put(next.packetId, nextNumber(next.partition));
            next.registered = connection.session.isPersistent() ? connection.session.save() : null;
        }
    }

    private long nextNumber(int partition) {
        return (++receivedCount << PARTITION_BITS) | partition;
    }

    void onRelease(int packetId) {
        connection.hold(OBJECT_BYTES);
        forget(packetId).thenRun(() -> {
            connection.hold(-OBJECT_BYTES);
            connection.reply(MqttMessageType.PUBCOMP, packetId);
        });
    }

    /** Completes once the client may reuse a packet id. */
    private CompletableFuture<Void> forget(int packetId) {
        if (received.remove(packetId) != null) {
            connection.lease.add(-RECEIVED_BYTES);
        }
        return connection.session.save();
    }

    /** Discards the waiting messages that the client will send again, so that they cannot follow those of its next connection. */
    void dropUnacknowledged() {
        queue.removeIf(one -> {
            connection.hold(one.qos > 0 ? -one.heapBytes : 0);
            return one.qos > 0;
        });
    }

    /** Starts the next round if it can. */
    void advance() {
        if (storing || queue.isEmpty()) {
            return;
        }
        storing = true;
        List<Publication> round = takeRound();
        Worker.attempt(() -> awaitQuota(round))
                .thenCompose(allowed -> store(round))
                .whenComplete((done, failure) -> {
                    if (failure == null) {
                        acknowledge(round, 0);
                    } else {
                        abort(round, Rejection.of(failure));
                    }
                });
    }

    private List<Publication> takeRound() {
        List<Publication> round = new ArrayList<>(1);
        int bytes = 0;
        do {
            bytes += queue.element().heapBytes;
            round.add(queue.remove());
        } while (!queue.isEmpty()
                && bytes + queue.peek().heapBytes <= MAX_ROUND_BYTES
                && !isAlone(round.get(0))
                && !isAlone(queue.peek()));
        return round;
    }

    private boolean isAlone(Publication one) {
        return one.rejection != null || one.repeated || isCounted(one);
    }

    private boolean isCounted(Publication one) {
        return one.entry.retain()
                && connection.access.isDevice()
                && one.entry.record().value().hasRemaining();
    }

    private CompletableFuture<Void> awaitQuota(List<Publication> round) {
        if (pauseMs == 0 && connection.access.isDevice()) {
            long bytes = round.stream()
                    .mapToLong(one -> one.heapBytes - OBJECT_BYTES)
                    .sum();
            Optional<HolderQuotas.Excess> excess =
                    connection.access.quota().orElseThrow().tryWrite(bytes);
            if (excess.isPresent()) {
                Rejection cause = Reason.QUOTA_EXCEEDED.because(excess.get().message());
                if (!connection.acceptsInput()) {
                    throw cause;
                }
                connection.warn(cause);
                pauseMs = Math.min(MAX_PAUSE_MS, excess.get().waitMs());
            }
        }
        long waitMs = pauseMs;
        pauseMs = 0;
        return waitMs == 0 ? Worker.done() : worker.pause(waitMs).thenCompose(paused -> awaitQuota(round));
    }

    /** Notes each definite rejection in its publication, and fails after any other problem. */
    private CompletableFuture<Void> store(List<Publication> round) {
        Publication first = round.get(0);
        if (round.size() == 1) {
            return storeAlone(first);
        }
        Map<Destination, List<Publication>> groups = new LinkedHashMap<>();
        round.forEach(one -> groups.computeIfAbsent(
                        new Destination(one.topic.name(), one.partition), any -> new ArrayList<>())
                .add(one));
        return CompletableFuture.allOf(groups.values().stream()
                .map(group -> group.size() == 1
                        ? storeAlone(group.get(0))
                        : storeTogether(group)
                                .exceptionallyCompose(
                                        failure -> Rejection.of(failure).isTemporary()
                                                ? CompletableFuture.failedFuture(failure)
                                                : storeEach(group, 0)))
                .toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Void> storeTogether(List<Publication> group) {
        List<Publication> numbered =
                group.stream().filter(one -> one.registered != null).toList();
        if (numbered.isEmpty()) {
            return append(group, Optional.empty());
        }
        long number = SHARED | nextNumber(group.get(0).partition);
        numbered.forEach(one -> received.replace(one.packetId, number));
        return connection
                .session
                .save()
                .thenCompose(saved -> append(group, Optional.of(MessageStore.id(generation, number))));
    }

    /** Finds the culprits of a rejected append. */
    private CompletableFuture<Void> storeEach(List<Publication> group, int from) {
        if (from == group.size()) {
            return Worker.done();
        }
        Publication one = group.get(from);
        return storeAlone(one)
                .thenComposeAsync(
                        stored -> one.rejection != null && isFatal(one.rejection)
                                ? Worker.done()
                                : storeEach(group, from + 1),
                        worker::post);
    }

    private CompletableFuture<Void> storeAlone(Publication one) {
        long number = one.repeated || one.registered != null ? received.getOrDefault(one.packetId, STORED) : -1;
        if (number == STORED) {
            one.rejection = null;
            return Worker.done();
        } else if (one.rejection != null) {
            return Worker.done();
        }
        if (number > 0) {
            one.partition =
                    MessageStore.partitionOf(one.topic, Utils.utf8(one.name), (int) (number & Integer.MAX_VALUE));
        }
        Optional<CommandId> id = number < 0 ? Optional.empty() : Optional.of(MessageStore.id(generation, number));
        CompletableFuture<Void> ready = one.registered == null ? Worker.done() : one.registered;
        if (isCounted(one)) {
            ready = ready.thenCompose(
                    any -> worker.messages.checkRetainedLimit(connection.access, one.topic, one.name));
        }
        return ready.thenCompose(any -> number >= SHARED ? repeatShared(one, number) : append(List.of(one), id))
                .exceptionally(failure -> {
                    one.rejection = Rejection.of(failure);
                    return null;
                });
    }

    private CompletableFuture<Void> repeatShared(Publication one, long number) {
        CommandId shared = MessageStore.id(generation, number);
        return worker.messages
                .fence(sender(one.topic), one.topic, one.partition, shared)
                .thenCompose(stored -> stored
                        ? Worker.done()
                        : append(List.of(one), Optional.of(MessageStore.id(shared.producerId(), one.packetId))));
    }

    private Sender sender(TopicImage topic) {
        Caller caller = connection.access.authorize(worker.services.authorizer(), AclOperation.WRITE, topic);
        return new Sender(caller, worker.loop, throttleMs -> pauseMs = throttleMs, () -> false);
    }

    private CompletableFuture<Void> append(List<Publication> group, Optional<CommandId> id) {
        return Worker.attempt(() -> {
            Publication first = group.get(0);
            List<MessageStore.Entry> entries = new ArrayList<>(group.size());
            group.forEach(one -> entries.add(one.entry));
            return worker.messages.store(
                    sender(first.topic), first.topic, first.partition, entries, id, connection.session.origin());
        });
    }

    private void acknowledge(List<Publication> round, int from) {
        for (int i = from; i < round.size(); i++) {
            Publication one = round.get(i);
            if (one.rejection != null) {
                reject(round, i);
                return;
            }
            worker.counters.stored.add(one.repeated ? 0 : 1);
            if (one.qos == 2) {
                received.replace(one.packetId, STORED);
                connection.session.touch();
            }
            if (one.qos > 0) {
                connection.reply(replyType(one), one.packetId);
            }
            unacknowledged -= one.qos == 1 ? 1 : 0;
        }
        connection.output.flush(); // the next connection of the same append then reuses the buffer
        endRound(round);
    }

    private void reject(List<Publication> round, int index) {
        Publication one = round.get(index);
        worker.counters.rejected.increment();
        if (isFatal(one.rejection)) {
            abort(round, one.rejection);
            return;
        }
        connection.warn(one.rejection);
        pauseMs = PENALTY_MS;
        unacknowledged -= one.qos == 1 ? 1 : 0;
        (one.qos == 2 ? forget(one.packetId) : Worker.done())
                .whenCompleteAsync(
                        (forgotten, failure) -> {
                            if (one.qos > 0 && failure == null) {
                                connection.send(connection.packets.reply(replyType(one), one.packetId, one.rejection));
                            }
                            acknowledge(round, index + 1);
                        },
                        worker::post);
    }

    /** Version 3.1.1 cannot reject a message, and no version can report an unknown result. */
    private boolean isFatal(Rejection cause) {
        return cause.isTemporary() || !connection.packets.version5;
    }

    private static MqttMessageType replyType(Publication one) {
        return one.qos == 1 ? MqttMessageType.PUBACK : MqttMessageType.PUBREC;
    }

    /** Stores nothing after a message that the client must send again, which would change their order. */
    private void abort(List<Publication> round, Rejection cause) {
        round.addAll(queue);
        queue.clear();
        connection.fail(cause);
        endRound(round);
    }

    private void endRound(List<Publication> round) {
        long bytes = 0;
        for (Publication one : round) {
            bytes += one.heapBytes;
        }
        connection.hold(-bytes);
        storing = false;
        connection.wake();
    }
}
