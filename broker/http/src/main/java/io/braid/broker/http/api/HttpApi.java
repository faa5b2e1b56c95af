package io.braid.broker.http.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.access.Identity;
import io.braid.broker.http.Exchange;
import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.HttpService;
import io.braid.broker.http.RegistryProtocol;
import io.braid.broker.http.Request;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.SharedCapacity.Lease;
import io.braid.protocol.Principal;
import io.braid.protocol.network.SharedBudget;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;

/** Admits requests to the REST API and the schema registry on {@code admin.listener}. Thread-safe. */
public final class HttpApi implements HttpService {

    /** Requests and streams up to this size bypass the memory budget, because their number is already limited. */
    private static final int SMALL_BYTES = 64 << 10;

    private static final int SMALL_REGISTRY_BYTES = 8 << 10;

    private final Router router;
    private final Dispatcher dispatcher;
    private final CrossSiteCheck sites;
    private final HttpAuthenticator authenticator;
    private final Authorizer authorizer;
    private final SharedCapacity requestSlots =
            new SharedCapacity("HTTP requests in flight", HttpLimits.MAX_REQUESTS, 0);
    private final SharedCapacity registrySlots =
            new SharedCapacity("schema registry requests in flight", HttpLimits.MAX_REGISTRY_REQUESTS, 0);
    private final SharedCapacity streamSlots = new SharedCapacity("event streams", HttpLimits.MAX_STREAMS, 0);
    private final SharedCapacity pollSlots =
            new SharedCapacity("waiting receives and waits for groups", HttpLimits.MAX_LONG_POLLS, 0);
    private final SharedCapacity memory;

    /**
     * Creates the service.
     *
     * @param names the host names of this node
     * @param memoryBytes the budget for request bodies and unsent responses
     * @param heap the memory that this budget shares with Kafka requests and responses
     */
    public HttpApi(
            Router router,
            Dispatcher dispatcher,
            Collection<String> names,
            HttpAuthenticator authenticator,
            Authorizer authorizer,
            long memoryBytes,
            SharedBudget heap) {
        this.router = router;
        this.dispatcher = dispatcher;
        this.sites = new CrossSiteCheck(names);
        this.authenticator = authenticator;
        this.authorizer = authorizer;
        this.memory = new SharedCapacity(
                "bytes of HTTP bodies and responses (http.memory.percent)", memoryBytes, SMALL_BYTES, heap);
    }

    @Override
    public void handle(Exchange exchange) {
        try {
            sites.check(exchange.request());
        } catch (HttpError e) {
            exchange.respond(e.toResponse(exchange.request()));
            return;
        }
        var unused = authenticator.authenticate(exchange.request()).whenComplete((identity, failure) -> {
            if (failure == null) {
                serve(exchange, identity);
            } else {
                exchange.respond(Dispatcher.errorOf(failure).toResponse(exchange.request()));
            }
        });
    }

    @Override
    public CompletableFuture<Boolean> isFromAdministrator(Request request) {
        return authenticator
                .authenticate(request)
                .handle((identity, failure) -> failure == null
                        && !identity.principal().equals(Principal.ANONYMOUS)
                        && authorizer.allowsOnCluster(
                                new Caller(
                                        identity.principal(),
                                        Client.LISTENER,
                                        request.peer().address(),
                                        Caller.HTTP_CLIENT_ID),
                                AclOperation.ALTER));
    }

    /** Serves a request whose sender is already authenticated. */
    public void serve(Exchange exchange, Identity identity) {
        SharedCapacity slots = RegistryProtocol.isPath(exchange.request().path()) ? registrySlots : requestSlots;
        Lease slot = slots.lease(identity.principal());
        try {
            slot.add(1);
        } catch (HttpError e) {
            exchange.respond(e.toResponse(exchange.request()));
            return;
        }
        dispatcher.serve(router, exchange, exchange.request(), new Slots(exchange.request(), identity, slot));
    }

    /** A request that holds a slot until its response is sent, or until it waits or streams. */
    private final class Slots implements RequestAdmission {
        private final Identity identity;
        private final Lease slot;
        private final Lease pollSlot;
        private final Lease streamSlot;
        private final Lease bytes;

        Slots(Request request, Identity identity, Lease slot) {
            this.identity = identity;
            this.slot = slot;
            this.pollSlot = pollSlots.lease(identity.principal());
            this.streamSlot = streamSlots.lease(identity.principal());
            this.bytes = memory.lease(
                    identity.principal(), RegistryProtocol.isPath(request.path()) ? SMALL_REGISTRY_BYTES : SMALL_BYTES);
        }

        @Override
        public Identity identity() {
            return identity;
        }

        @Override
        public Lease memory() {
            return bytes;
        }

        @Override
        public CompletableFuture<Response> run(Route route, Call call) {
            return route.handler().handle(call);
        }

        @Override
        public HttpError revoked() {
            return HttpAuthenticator.unauthenticated("the credentials are no longer valid");
        }

        /** Frees the request's slot, so that idle workers cannot lock out acknowledgements and other requests. */
        @Override
        public void onLongPoll() {
            pollSlot.add(1);
            slot.close();
        }

        @Override
        public void onStream() {
            streamSlot.add(1);
            slot.close();
        }

        @Override
        public void close() {
            pollSlot.close();
            streamSlot.close();
            slot.close();
            bytes.close();
        }
    }
}
