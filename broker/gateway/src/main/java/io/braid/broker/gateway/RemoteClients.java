package io.braid.broker.gateway;

import io.braid.broker.descriptor.RequestTopics;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.peer.ClientLink;
import io.braid.broker.peer.ClientNotice;
import io.braid.broker.peer.ClientRequest;
import io.braid.broker.peer.ClientResponse;
import io.braid.broker.peer.ClientResponse.Outcome;
import io.braid.broker.peer.PeerHandlers;
import io.braid.broker.peer.ReplicationApis;
import io.braid.image.ClusterImage;
import io.braid.protocol.keys.KeyApis;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.InFlightBytes;
import io.braid.protocol.network.ReplySink;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.RequestHandler;
import io.braid.protocol.scan.ScanApis;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Serves the clients of other brokers' gateways as if they were connected directly. Each has a connection state,
 * including whatever handlers store there, for as long as its connection to the gateway lasts. Thread-safe; the clients
 * of one inter-broker connection are owned by its event loop.
 */
public final class RemoteClients implements RequestHandler {
    /**
     * The maximum wait for newer metadata, which normally reaches all brokers within milliseconds. After this time, the
     * broker responds from its current image.
     */
    private static final long METADATA_WAIT_MS = 500;

    private final int brokerId;
    private final MetadataSource metadata;
    private final AtomicLong ids = new AtomicLong();
    private final Routes routes;
    private final RequestHandler localHandler;
    private final InFlightBytes inFlight;
    private final Consumer<ConnectionState> endFetchWait;
    private final Map<ClientLink.Origin, InboundLink> newest = new ConcurrentHashMap<>();

    /**
     * @param handlers the handlers of client requests
     * @param localHandler receives the client requests
     * @param inFlight limits the client requests in flight
     * @param endFetchWait completes a client's waiting fetch with the available data; called on the event loop of
     *     its state
     */
    public RemoteClients(
            int brokerId,
            MetadataSource metadata,
            HandlerTable handlers,
            RequestHandler localHandler,
            InFlightBytes inFlight,
            Consumer<ConnectionState> endFetchWait) {
        this.brokerId = brokerId;
        this.metadata = metadata;
        this.routes = new Routes(handlers::failure);
        this.localHandler = localHandler;
        this.inFlight = inFlight;
        this.endFetchWait = endFetchWait;
    }

    public void addTo(PeerHandlers peerHandlers) {
        peerHandlers.register(
                this, ReplicationApis.CLIENT_REQUEST, ReplicationApis.CLIENT_NOTICE, ReplicationApis.CLIENT_LINK);
    }

    @Override
    public void handle(RequestContext context) {
        InboundLink link = context.connection().get(InboundLink.class).orElseGet(() -> open(context.connection()));
        if (context.body() instanceof ClientRequest request) {
            accept(link, context, request);
        } else if (context.body() instanceof ClientLink id) {
            context.replyNothing();
            begin(link, id);
        } else {
            ClientNotice notice = (ClientNotice) context.body();
            context.replyNothing();
            if (notice.type() == ClientNotice.Type.RESUME) {
                link.onNotice(notice, endFetchWait); // not queued, because requests are rejected on arrival
            } else {
                link.inOrder(() -> true, 0, () -> link.onNotice(notice, endFetchWait));
            }
        }
    }

    private InboundLink open(ConnectionState connection) {
        InboundLink link = new InboundLink(connection.eventLoop(), ids, (version, action) -> {
            var unused = metadata.awaitImage(image -> image.version() >= version, METADATA_WAIT_MS)
                    .thenRun(action);
        });
        connection.put(link);
        connection.onClose(link::close);
        return link;
    }

    /** Serves only the newest connection of a gateway thread, and only after the earlier one has been drained. */
    private void begin(InboundLink link, ClientLink id) {
        link.setId(id);
        InboundLink[] earlier = new InboundLink[1];
        InboundLink last = newest.compute(id.origin(), (origin, known) -> {
            if (known != null && known.id().filter(other -> other.isAfter(id)).isPresent()) {
                return known;
            }
            earlier[0] = known;
            return link;
        });
        if (last != link) {
            link.replace();
        } else if (earlier[0] != null) {
            link.follow(earlier[0]);
        }
    }

    private void accept(InboundLink link, RequestContext context, ClientRequest request) {
        int bytes = context.sizeBytes();
        // Fetches, scans, reads by key and share acknowledgements are not ordered relative to other requests.
        boolean reads = request.key() == ApiKeys.FETCH.id
                || request.key() == ScanApis.SCAN_FETCH
                || request.key() == KeyApis.READ_KEYS
                || GatewayShares.serves(request.key());
        if ((!reads && link.mustReject(request)) || !inFlight.tryHold(bytes)) {
            context.reply(reads ? ClientResponse.without(Outcome.BUSY, "") : link.reject(request));
        } else {
            link.inOrder(
                    () -> isUpToDate(request), request.metadataVersion(), () -> serve(link, context, request, bytes));
        }
    }

    /** Returns whether this broker's metadata shows it as the request's target, or is as new as the gateway's. */
    private boolean isUpToDate(ClientRequest request) {
        ClusterImage image = metadata.image();
        return image.version() >= request.metadataVersion()
                || routes.of(request.key(), request.version())
                        .map(routing -> RequestTopics.of(request.request()).areInMemory(image)
                                && routing.servedBy(brokerId, new ClusterMap(image, brokerId), request.request()))
                        .orElse(true);
    }

    private void serve(InboundLink link, RequestContext context, ClientRequest request, int bytes) {
        if (link.isReplaced()) {
            inFlight.releaseHold(bytes);
            context.reply(ClientResponse.without(Outcome.BUSY, ""));
            return;
        }
        localHandler.handle(RequestContext.within(
                context,
                link.state(request.client()),
                request.key(),
                request.version(),
                request.client().clientId(),
                request.request(),
                bytes,
                new GatewayReplySink(context, () -> inFlight.releaseHold(bytes))));
    }

    /** Sends the result back to the gateway. */
    private record GatewayReplySink(RequestContext outer, Runnable done) implements ReplySink {
        @Override
        public void reply(RequestContext request, ApiMessage response) {
            finish(ClientResponse.of(request.apiVersion(), response, request.muteMs()));
        }

        @Override
        public void replyNothing(RequestContext request) {
            finish(ClientResponse.without(Outcome.SILENT, ""));
        }

        @Override
        public void close(RequestContext request, String reason) {
            finish(ClientResponse.without(Outcome.CLOSED, reason));
        }

        private void finish(ClientResponse response) {
            done.run();
            outer.reply(response);
        }
    }
}
