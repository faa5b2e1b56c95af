package io.braid.broker.mqtt;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** One message on its way to one client. Owned by the connection's event loop. */
final class Delivery {
    final Source source;

    /** Null once the message was sent, and while it must be read again. */
    Message message;

    int qos;
    boolean retain;

    /** The identifiers of the matching subscriptions. */
    List<Integer> ids = List.of();

    /** The feed that can read the message again as long as it has no packet id, or null. */
    Feed feed;

    /** Receives the end of a shared subscription's delivery, which is not part of the session. Null otherwise. */
    Runnable onDone;

    int packetId;

    /** The write of the session that must precede the transmission, or null. */
    CompletableFuture<Void> saved;

    /** Whether an earlier connection may have sent it. */
    boolean repeated;

    boolean sent;
    boolean released;

    Delivery(Message message) {
        this.source = message.source;
        this.message = message;
    }

    Delivery(StoredDelivery stored) {
        source = stored.source();
        qos = stored.qos();
        retain = stored.retain();
        ids = stored.ids();
        packetId = stored.packetId();
        released = stored.released();
        repeated = true;
    }

    /** Adds a matching subscription. */
    Delivery matching(FilterOptions options) {
        qos = Math.max(qos, Math.min(options.qos(), message.qos));
        retain |= message.retain && options.retainAsPublished();
        if (options.id() > 0) {
            ids = ids.isEmpty() ? new ArrayList<>(1) : ids;
            ids.add(options.id());
        }
        return this;
    }

    StoredDelivery toStored() {
        return new StoredDelivery(packetId, source, qos, retain, ids, released);
    }
}
