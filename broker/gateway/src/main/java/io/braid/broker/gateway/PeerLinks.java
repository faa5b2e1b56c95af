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
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The connections to other brokers that carry the requests of all clients of one event loop. Requests to a broker arrive in the order in which they
 * were sent. Owned by the event loop; callbacks run on it.
 */
final class PeerLinks {
    private static final short VERSION = 0;
    /** No request of a client waits longer; a broker that is gone without a word is noticed by the metadata. */
    private static final Duration LONGEST = Duration.ofHours(1);

    private static final Duration NOTICE = Duration.ofSeconds(30);

    /** A broker that leaves in good order still answers what it has. */
    private static final long FAREWELL_MS = 1000;

    private final int self;
    private final int thread;
    private final EventLoop loop;
    private final ConnectOptions options;
    private final Map<Integer, Link> links = new HashMap<>();
    private final Supplier<ClusterImage> metadata;
    private long made;

    /**
     * @param self this broker
     * @param thread number of the event loop
     */
    PeerLinks(int self, int thread, EventLoop loop, ConnectOptions options, Supplier<ClusterImage> metadata) {
        this.self = self;
        this.thread = thread;
        this.loop = loop;
        this.options = options;
        this.metadata = metadata;
    }

    /** A connection to one incarnation of a broker. What is sent before it stands waits in order. */
    private final class Link {
        final long brokerEpoch;
        final ArrayDeque<Runnable> early = new ArrayDeque<>();
        ProtocolClient client;
        boolean ended;

        Link(BrokerImage broker, Endpoint at) {
            brokerEpoch = broker.epoch();
            var unused = ProtocolClient.connect(at.host(), at.port(), ReplicationApis.CATALOG, loop, options)
                    .whenComplete((made, failure) -> loop.execute(() -> connected(made)));
        }

        private void connected(ProtocolClient made) {
            client = made;
            ended |= made == null;
            if (ended) {
                close();
            } else {
                introduce();
            }
            for (Runnable next = early.poll(); next != null; next = early.poll()) {
                next.run();
            }
        }

        /** First of all: what an earlier connection has left there is not served any more. */
        private void introduce() {
            long run = metadata.get().broker(self).map(BrokerImage::epoch).orElse(0L);
            ClientLink link = new ClientLink(self, thread, run, ++made);
            var unused = client.sendUnanswered(ReplicationApis.CLIENT_LINK, VERSION, link, NOTICE);
        }

        /** In order, so that what is sent while earlier requests are still on their way to the new connection goes behind them. */
        void whenConnected(Runnable action) {
            if ((client == null && !ended) || !early.isEmpty()) {
                early.add(action);
            } else {
                action.run();
            }
        }

        boolean usable() {
            return !ended && (client == null || client.isOpen());
        }

        void close() {
            ended = true;
            if (client != null) {
                client.close();
            }
        }
    }

    /**
     * Sends a client's request. The callback gets the response, to be released, or the failure: a {@link NotSentException} when the broker
     * has not got the request, anything else when that is not known.
     *
     * @param wanted whether it is still to be sent once there is a connection
     */
    void send(
            int broker, ClientRequest request, BooleanSupplier wanted, BiConsumer<LeasedResponse, Throwable> answered) {
        Optional<Link> link = link(broker);
        if (link.isEmpty()) {
            answered.accept(null, new NotSentException("broker " + broker + " is not there"));
            return;
        }
        Link to = link.get();
        to.whenConnected(() -> {
            if (!to.usable() || !wanted.getAsBoolean()) {
                answered.accept(null, new NotSentException("not sent to broker " + broker));
                return;
            }
            var unused = to.client
                    .sendLeased(ReplicationApis.CLIENT_REQUEST, VERSION, request, LONGEST)
                    .whenComplete((response, failure) -> {
                        if (failure != null && !(failure instanceof IllegalArgumentException)) {
                            to.close(); // before the client's frame is given back: parts of it may wait to be sent
                        }
                        answered.accept(response, failure);
                    });
        });
    }

    /** Tells a broker news of a client, if it is still connected. */
    void tell(int broker, ClientNotice notice) {
        Link link = links.get(broker);
        if (link != null) {
            link.whenConnected(() -> {
                if (link.usable()) {
                    var unused = link.client.sendUnanswered(ReplicationApis.CLIENT_NOTICE, VERSION, notice, NOTICE);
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

    /** Ends connections to brokers that no longer serve, or were started anew. */
    void onImage(ClusterImage newer) {
        for (Iterator<Map.Entry<Integer, Link>> all = links.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<Integer, Link> next = all.next();
            boolean serves = newer.broker(next.getKey())
                    .filter(broker -> !broker.fenced() && broker.epoch() == next.getValue().brokerEpoch)
                    .isPresent();
            if (!serves) {
                all.remove();
                var unused = loop.schedule(next.getValue()::close, FAREWELL_MS, TimeUnit.MILLISECONDS);
            }
        }
    }

    void close() {
        links.values().forEach(Link::close);
        links.clear();
    }

    /** A request that did not leave this broker. */
    static final class NotSentException extends IOException {
        private static final long serialVersionUID = 1;

        NotSentException(String message) {
            super(message);
        }
    }
}
