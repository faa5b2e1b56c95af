package io.braid.broker.gateway;

import io.braid.broker.peer.ClientLink;
import io.braid.broker.peer.ClientNotice;
import io.braid.broker.peer.ClientRequest;
import io.braid.broker.peer.ReplicationApis;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.Endpoint;
import io.braid.protocol.network.ConnectOptions;
import io.braid.protocol.network.LeasedResponse;
import io.braid.protocol.network.ProtocolClient;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The connections to other brokers that carry the requests of all clients of one event loop. Requests reach each broker
 * in the order in which they were sent. Owned by the event loop, which also runs the callbacks.
 */
final class PeerLinks {
    private static final short VERSION = 0;
    /** Longer than any client request can wait. An unresponsive broker is detected through the metadata instead. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofHours(1);

    private static final Duration NOTICE_TIMEOUT = Duration.ofSeconds(30);

    /** The grace period in which a broker that shuts down cleanly can complete its requests. */
    private static final long CLOSE_GRACE_MS = 1000;

    private final int self;
    private final int thread;
    private final EventLoop loop;
    private final ConnectOptions options;
    private final Map<Integer, Link> links = new HashMap<>();
    private final Supplier<ClusterImage> metadata;
    private long linkCount;

    /**
     * @param self this broker's id
     * @param thread the number of the event loop
     */
    PeerLinks(int self, int thread, EventLoop loop, ConnectOptions options, Supplier<ClusterImage> metadata) {
        this.self = self;
        this.thread = thread;
        this.loop = loop;
        this.options = options;
        this.metadata = metadata;
    }

    /** A connection to one incarnation of a broker. Requests queue in order until it is established. */
    private final class Link {
        final long brokerEpoch;
        final ArrayDeque<Runnable> queued = new ArrayDeque<>();
        ProtocolClient client;
        boolean ended;

        Link(BrokerImage broker, Endpoint at) {
            brokerEpoch = broker.epoch();
            var unused = ProtocolClient.connect(at.host(), at.port(), ReplicationApis.CATALOG, loop, options)
                    .whenComplete((created, failure) -> loop.execute(() -> connected(created)));
        }

        private void connected(ProtocolClient created) {
            client = created;
            ended |= created == null;
            if (ended) {
                close();
            } else {
                sendLinkId();
            }
            for (Runnable next = queued.poll(); next != null; next = queued.poll()) {
                next.run();
            }
        }

        /**
         * Sends the first message, which stops the broker from serving requests left over from an earlier connection.
         */
        private void sendLinkId() {
            long run = metadata.get().broker(self).map(BrokerImage::epoch).orElse(0L);
            ClientLink link = new ClientLink(self, thread, run, ++linkCount);
            var unused = client.sendWithoutResponse(ReplicationApis.CLIENT_LINK, VERSION, link, NOTICE_TIMEOUT);
        }

        /** Runs an action once connected, after all earlier actions, even while the queue is being drained. */
        void whenConnected(Runnable action) {
            if ((client == null && !ended) || !queued.isEmpty()) {
                queued.add(action);
            } else {
                action.run();
            }
        }

        boolean usable() {
            return !ended && (client == null || client.isOpen());
        }

        /**
         * Ends a link that receives no further requests. It must not finish connecting, because the broker would then
         * consider it the newest link, and permanently reject the requests of its successor.
         */
        void retire() {
            if (client == null) {
                connected(null);
            } else {
                var unused = loop.schedule(this::close, CLOSE_GRACE_MS, TimeUnit.MILLISECONDS);
            }
        }

        void close() {
            ended = true;
            if (client != null) {
                client.close();
            }
        }
    }

    /**
     * Sends a client's request. The callback receives either the response, which it must release, or a failure. A
     * {@link NotSentException} means that the broker did not receive the request; after any other failure, that is
     * unknown.
     *
     * @param wanted checked once connected; the request is not sent if it returns false
     */
    void send(
            int broker,
            ClientRequest request,
            BooleanSupplier wanted,
            BiConsumer<LeasedResponse, Throwable> responded) {
        Optional<Link> link = link(broker);
        if (link.isEmpty()) {
            responded.accept(null, new NotSentException("broker " + broker + " is unavailable"));
            return;
        }
        Link to = link.get();
        to.whenConnected(() -> {
            if (!to.usable() || !wanted.getAsBoolean()) {
                responded.accept(null, new NotSentException("not sent to broker " + broker));
                return;
            }
            var unused = to.client
                    .sendLeased(ReplicationApis.CLIENT_REQUEST, VERSION, request, REQUEST_TIMEOUT)
                    .whenComplete((response, failure) -> {
                        if (failure != null && !(failure instanceof IllegalArgumentException)) {
                            // Close before the client's frame is released, because parts of it may still be queued.
                            to.close();
                        }
                        responded.accept(response, failure);
                    });
        });
    }

    /** Sends a notice about a client to a broker, if it is still connected. */
    void sendNotice(int broker, ClientNotice notice) {
        Link link = links.get(broker);
        if (link != null) {
            link.whenConnected(() -> {
                if (link.usable()) {
                    var unused = link.client.sendWithoutResponse(
                            ReplicationApis.CLIENT_NOTICE, VERSION, notice, NOTICE_TIMEOUT);
                }
            });
        }
    }

    private Optional<Link> link(int broker) {
        Link known = links.get(broker);
        if (known != null && known.usable()) {
            return Optional.of(known);
        }
        links.remove(broker);
        Optional<BrokerImage> registered = metadata.get().broker(broker).filter(found -> !found.fenced());
        Optional<Endpoint> at = registered.flatMap(found -> found.endpoint(ReplicationApis.LISTENER));
        at.ifPresent(endpoint -> links.put(broker, new Link(registered.get(), endpoint)));
        return Optional.ofNullable(links.get(broker));
    }

    /** Closes the connections to brokers that were fenced, removed or restarted. */
    void onImage(ClusterImage newer) {
        List<Link> outdated = new ArrayList<>();
        for (Iterator<Map.Entry<Integer, Link>> all = links.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<Integer, Link> next = all.next();
            boolean serves = newer.broker(next.getKey())
                    .filter(broker -> !broker.fenced() && broker.epoch() == next.getValue().brokerEpoch)
                    .isPresent();
            if (!serves) {
                outdated.add(next.getValue());
                all.remove();
            }
        }
        outdated.forEach(Link::retire); // runs callbacks, which may open links
    }

    void close() {
        links.values().forEach(Link::close);
        links.clear();
    }

    /** Signals that a request never left this broker. */
    static final class NotSentException extends IOException {
        private static final long serialVersionUID = 1;

        NotSentException(String message) {
            super(message);
        }

        /** Has no stack trace, because every held request fails this way several times per second. */
        @Override
        public synchronized Throwable fillInStackTrace() {
            return this;
        }
    }
}
