package io.braid.broker.mqtt;

import io.braid.broker.access.Caller;
import io.braid.broker.config.key.MqttTopicNames;
import io.braid.broker.reader.Page;
import io.braid.image.TopicImage;
import io.braid.protocol.cursor.Position;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.record.internal.Record;

/**
 * Sends messages to one client, within its window. Owned by the connection's event loop.
 *
 * <p>A delivery is first <em>queued</em>, where the position of its feed still covers it. With a packet id, it becomes
 * <em>ready</em> and part of the session, until the client has acknowledged it.
 */
@SuppressWarnings("FutureReturnValueIgnored") // each failure closes the connection
final class Outbox {
    private static final int MAX_QUEUED_BYTES = 4 << 20;

    /** The queue of a client beyond which it must leave the memory to others if that is scarce. */
    private static final int MODEST_BYTES = 16 << 10;

    private static final int IN_FLIGHT_BYTES = 200;
    private static final int MAX_PACKET_ID = 65_535;
    private static final int RELOAD_BYTES = 64 << 10;

    private final Connection connection;
    private final Worker worker;
    private final int window;
    private final ArrayDeque<Delivery> queue = new ArrayDeque<>(0);
    private final ArrayDeque<Delivery> ready = new ArrayDeque<>(0);
    private final Map<Integer, Delivery> inFlight = new LinkedHashMap<>(2);
    private int lastPacketId;
    private int unacknowledged;

    /** The size of the messages that were not sent yet, and the size at which the budget is checked again. */
    private long heldBytes;

    private long checkedBytes = MODEST_BYTES;
    private long erasures;
    private boolean progressed;
    private boolean stalled;
    private boolean reloading;

    Outbox(Connection connection, int window) {
        this.connection = connection;
        this.worker = connection.worker;
        this.window = window;
    }

    void resume(List<StoredDelivery> stored) {
        for (StoredDelivery one : stored) {
            Delivery delivery = new Delivery(one);
            inFlight.put(delivery.packetId, delivery);
            ready.add(delivery);
            lastPacketId = delivery.packetId;
        }
        connection.lease.add((long) IN_FLIGHT_BYTES * stored.size());
    }

    List<StoredDelivery> snapshot() {
        return inFlight.values().stream()
                .filter(delivery -> delivery.onDone == null)
                .map(Delivery::toStored)
                .toList();
    }

    /** Returns the queued deliveries, newest first. */
    Iterable<Delivery> queuedBackward() {
        return queue::descendingIterator;
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }

    /** Returns whether a read from the log is worthwhile, because the client could receive its first message soon. */
    boolean wantsMore() {
        return heldBytes < MAX_QUEUED_BYTES / 4
                && connection.isWritable()
                && (queue.isEmpty() || progressed)
                && (inFlight.size() < window || progressed);
    }

    /** Queues a delivery, unless there is no memory for it. */
    boolean offer(Delivery delivery) {
        int bytes = delivery.message.heapBytes();
        if (heldBytes == 0) {
            erasures = worker.image().erasures().lastVersion();
            checkedBytes = MODEST_BYTES;
        } else if (heldBytes + bytes > checkedBytes) {
            if (heldBytes + bytes > MAX_QUEUED_BYTES || connection.lease.isScarce()) {
                return false;
            }
            checkedBytes = heldBytes + bytes + MODEST_BYTES;
        }
        if (!connection.lease.tryAdd(bytes)) {
            return false;
        }
        heldBytes += bytes;
        queue.add(delivery);
        connection.wake();
        return true;
    }

    /** Sends as much as the window and the socket allow. */
    void transmit() {
        if (heldBytes > 0 && erasures != worker.image().erasures().lastVersion()) {
            erasures = worker.image().erasures().lastVersion();
            rewind();
            queue.forEach(this::unload);
            ready.forEach(this::unload);
        }
        while (connection.isWritable() && (sendNext() || admitNext())) {
            progressed = true;
        }
    }

    private boolean admitNext() {
        Delivery next = queue.peek();
        if (next == null || ready.size() >= window || (next.qos > 0 && inFlight.size() >= window)) {
            return false;
        }
        ready.add(queue.remove());
        if (next.qos > 0) {
            do {
                lastPacketId = lastPacketId % MAX_PACKET_ID + 1;
            } while (inFlight.containsKey(lastPacketId));
            next.packetId = lastPacketId;
            inFlight.put(lastPacketId, next);
            connection.lease.add(IN_FLIGHT_BYTES);
        }
        connection.session.touch();
        if (next.qos == 2 && connection.session.isPersistent()) {
            next.saved = connection.session.save();
            next.saved.thenRun(connection::wake);
        }
        return true;
    }

    private boolean sendNext() {
        Delivery next = ready.peek();
        if (next == null || (next.saved != null && (!next.saved.isDone() || next.saved.isCompletedExceptionally()))) {
            return false;
        } else if (next.qos > 0
                && !next.equals(inFlight.get(next.packetId))) { // acknowledged after an earlier transmission
            unload(ready.remove());
            return true;
        } else if (next.qos > 0 && !next.released && unacknowledged >= window) {
            return false;
        } else if (next.message == null && !next.released) {
            reload(next);
            return false;
        }
        ready.remove();
        if (next.released) {
            markSent(next);
            release(next);
        } else {
            publish(next);
        }
        unload(next);
        return true;
    }

    private void publish(Delivery next) {
        long nowMs = next.message.expiresMs == Long.MAX_VALUE ? 0 : worker.runtime.wallMs();
        if ((nowMs >= next.message.expiresMs && !next.repeated) || !connection.send(next, nowMs)) {
            drop(next);
            return;
        }
        worker.counters.sent.increment();
        if (next.qos == 0) {
            complete(next);
        } else {
            markSent(next);
        }
    }

    private void markSent(Delivery delivery) {
        unacknowledged += delivery.sent ? 0 : 1;
        delivery.sent = true;
    }

    /** The client may have received an earlier transmission with QoS 2, and then waits for the release of its packet id. */
    private void drop(Delivery delivery) {
        worker.counters.dropped.increment();
        if (delivery.qos == 2 && delivery.repeated) {
            markSent(delivery);
            release(delivery);
        } else {
            complete(delivery);
        }
    }

    /** Once the client has received PUBREL, it would take a repeated PUBLISH for a new message. */
    private void release(Delivery delivery) {
        delivery.released = true;
        connection.hold(IN_FLIGHT_BYTES);
        connection.session.save().thenRun(() -> {
            connection.hold(-IN_FLIGHT_BYTES);
            connection.reply(MqttMessageType.PUBREL, delivery.packetId);
        });
    }

    private void complete(Delivery delivery) {
        if (inFlight.remove(delivery.packetId, delivery)) {
            unacknowledged -= delivery.sent ? 1 : 0;
            connection.lease.add(-IN_FLIGHT_BYTES);
            connection.session.touch();
        }
        if (delivery.onDone != null) {
            delivery.onDone.run();
        }
    }

    /** Handles PUBACK, PUBREC or PUBCOMP. Ignores an unknown packet id, which may belong to an earlier connection. */
    void onReply(MqttMessageType type, MqttMessageIdVariableHeader header) {
        Delivery delivery = inFlight.get(header.messageId());
        if (delivery == null
                || !(delivery.sent || delivery.repeated)
                || (delivery.qos == 1) != (type == MqttMessageType.PUBACK)) {
            return;
        }
        boolean refused = header instanceof MqttPubReplyMessageVariableHeader reply && reply.reasonCode() < 0;
        if (type == MqttMessageType.PUBREC && !refused) {
            if (delivery.sent) {
                release(delivery);
            } else {
                delivery.released = true;
            }
        } else if (type != MqttMessageType.PUBCOMP || delivery.released) {
            complete(delivery);
        }
        progressed = true;
        connection.wake();
    }

    private void unload(Delivery delivery) {
        if (delivery.message != null) {
            heldBytes -= delivery.message.heapBytes();
            connection.lease.add(-delivery.message.heapBytes());
            delivery.message = null;
        }
    }

    /** Reads the message of the first ready delivery, and those of the others that are in the same page. */
    private void reload(Delivery first) {
        if (reloading) {
            return;
        }
        reloading = true;
        Source source = first.source;
        Optional<TopicImage> topic = worker.topicOf(source);
        CompletableFuture<Void> read = topic.isEmpty()
                ? Worker.done()
                : worker.inTurn(
                        connection.access,
                        () -> worker.read(reader(topic.get()), topic.get(), source, RELOAD_BYTES)
                                .thenAccept(page -> load(topic.get(), source, page)));
        read.whenComplete((loaded, failure) -> {
            reloading = false;
            if (failure != null) {
                connection.close(Rejection.of(failure));
            } else if (first.message == null
                    && !first.released
                    && ready.remove(first)
                    && (first.qos == 0 || first.equals(inFlight.get(first.packetId)))) {
                drop(first);
            }
            connection.wake();
        });
    }

    /** Authorizes a retained message like the topic to which it was published. */
    private Caller reader(TopicImage topic) {
        Optional<String> published = MqttTopicNames.sourceOfRetained(topic.name());
        Caller user = connection.access.authorize(
                worker.services.authorizer(),
                AclOperation.READ,
                published.map(worker::topic).orElse(topic));
        return published.isPresent() ? Access.NODE : user;
    }

    private void load(TopicImage topic, Source like, Page page) {
        Map<Long, Record> records = new HashMap<>();
        page.records().forEach(record -> records.put(record.offset(), record));
        erasures = heldBytes == 0 ? worker.image().erasures().lastVersion() : erasures;
        for (Delivery delivery : ready) {
            Source source = delivery.source;
            Record record =
                    source.partition() == like.partition() && source.topicId().equals(like.topicId())
                            ? records.get(source.offset())
                            : null;
            String name = record == null ? null : Message.nameOf(record.key());
            if (delivery.message == null && name != null && connection.access.coversName(name)) {
                delivery.message = Message.of(topic, source.partition(), Position.NO_EPOCH, name, record);
                heldBytes += delivery.message.heapBytes();
                connection.lease.add(delivery.message.heapBytes());
            }
        }
    }

    /** A client that has made no progress for a tick keeps no messages that its feeds can read again. */
    void onTick() {
        if (!progressed && !queue.isEmpty() && stalled) {
            rewind();
        }
        stalled = !progressed && !queue.isEmpty();
        progressed = false;
    }

    private void rewind() {
        for (Iterator<Delivery> rest = queue.descendingIterator(); rest.hasNext(); ) {
            Delivery last = rest.next();
            if (last.feed != null) {
                last.feed.rewind(last.message);
                unload(last);
                rest.remove();
            }
        }
    }
}
