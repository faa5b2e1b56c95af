package io.braid.broker.http.api;

import io.braid.broker.access.Identity;
import io.braid.broker.http.Exchange;
import io.braid.broker.http.HttpService;
import io.braid.broker.http.Request;
import io.braid.broker.http.Response;
import io.braid.broker.token.ApplicationToken;
import io.braid.broker.token.InvalidTokenException;
import io.braid.broker.token.TokenVerifier;
import io.braid.protocol.Principal;
import io.braid.protocol.network.SharedBudget;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;
import org.apache.kafka.common.protocol.Errors;

/** Admits requests on {@code stream.listener}, by origin, credentials and memory. Thread-safe. */
public final class ApplicationApi implements HttpService {
    /** The estimated heap of a request or an idle reader, apart from its connection. */
    private static final int REQUEST_BYTES = 3 << 10;

    private static final String BEARER = "Bearer ";
    private static final String PARAMETER = "access_token=";
    private static final Pattern ESCAPE = Pattern.compile("%(2[DdEe]|5[Ff])");

    /**
     * The ways in which clients authenticate.
     *
     * @param tokens empty without signing keys and an identity provider; with either, the listener serves no anonymous client
     */
    public record Logins(HttpAuthenticator users, Optional<TokenVerifier> tokens, TokenGuard guard) {}

    private final Router router;
    private final Dispatcher dispatcher;
    private final AllowedOrigins origins;
    private final Logins logins;
    private final SharedCapacity memory;
    private final IntConsumer statuses;

    /**
     * Creates the service.
     *
     * @param memoryBytes the budget for admitted requests, with their connections, bodies and responses
     * @param heap the memory that this budget shares with Kafka requests and responses
     * @param statuses receives the status of each response
     */
    public ApplicationApi(
            List<Route> routes,
            Dispatcher dispatcher,
            AllowedOrigins origins,
            Logins logins,
            long memoryBytes,
            SharedBudget heap,
            IntConsumer statuses) {
        this.router = new Router(
                routes,
                "this port serves only streams, records, keys and queue workers; use admin.listener for other paths");
        this.dispatcher = dispatcher;
        this.origins = origins;
        this.logins = logins;
        this.statuses = statuses;
        this.memory = new SharedCapacity("bytes of requests and streams (stream.memory.percent)", memoryBytes, 0, heap);
    }

    public long usedBytes() {
        return memory.used();
    }

    @Override
    public Map<String, String> commonHeaders(Request request) {
        return origins.headersFor(request);
    }

    @Override
    public Map<String, String> commonHeaders() {
        return origins.headersForUnknownOrigin();
    }

    @Override
    public void handle(Exchange exchange) {
        Request request = exchange.request();
        try {
            origins.check(request);
            if (request.method().equals("OPTIONS")) {
                respond(exchange, AllowedOrigins.preflight(request));
                return;
            }
            List<String> tokens = new ArrayList<>(1);
            Request cleaned = takeTokens(request, tokens);
            if (tokens.isEmpty()) {
                serveUser(exchange);
            } else {
                var unused = verify(tokens)
                        .thenAccept(token -> serve(exchange, cleaned, token.issuer(), Optional.of(token)))
                        .exceptionally(failure -> reject(exchange, failure));
            }
        } catch (HttpError | InvalidTokenException e) {
            reject(exchange, e);
        }
    }

    private Void reject(Exchange exchange, Throwable failure) {
        HttpError error = Errors.maybeUnwrapException(failure) instanceof InvalidTokenException invalid
                ? invalidToken(invalid.getMessage())
                : Dispatcher.errorOf(failure);
        respond(exchange, error.toResponse());
        return null;
    }

    /** Collects the tokens, and returns a request without them in its query, so that no route can repeat one. */
    private static Request takeTokens(Request request, List<String> tokens) {
        request.header(HttpHeaderNames.AUTHORIZATION)
                .filter(value -> value.regionMatches(true, 0, BEARER, 0, BEARER.length()))
                .ifPresent(value -> tokens.add(value.substring(BEARER.length()).trim()));
        if (!request.query().contains(PARAMETER)) {
            return request;
        }
        StringJoiner others = new StringJoiner("&");
        for (String parameter : request.query().split("&", -1)) {
            if (parameter.startsWith(
                    PARAMETER)) { // Some clients encode the dots, hyphens and underscores. A general decoder would
                // quote the token in its errors.
                tokens.add(ESCAPE.matcher(parameter.substring(PARAMETER.length()))
                        .replaceAll(escape -> Character.toString(Integer.parseInt(escape.group(1), 16))));
            } else {
                others.add(parameter);
            }
        }
        return request.withQuery(others.toString());
    }

    private CompletableFuture<ApplicationToken> verify(List<String> tokens) {
        if (tokens.size() > 1) {
            throw HttpError.invalid(
                    "the request has several tokens; send one, in the Authorization header or in access_token");
        }
        return logins.tokens()
                .orElseThrow(() -> invalidToken(
                        "this node accepts no tokens; set stream.token.keys.file, or configure an identity provider"))
                .verify(tokens.get(0));
    }

    private static HttpError invalidToken(String message) {
        return new HttpError(HttpResponseStatus.UNAUTHORIZED, "INVALID_TOKEN", message)
                .with("www-authenticate", "Bearer realm=\"Braid\", error=\"invalid_token\"");
    }

    private void serveUser(Exchange exchange) {
        Request request = exchange.request();
        boolean named = logins.users().secured()
                && (request.header(HttpHeaderNames.AUTHORIZATION).isPresent()
                        || !request.peer().certificatePrincipal().equals(Principal.ANONYMOUS));
        if (!named && logins.tokens().isPresent()) {
            throw new HttpError(
                            HttpResponseStatus.UNAUTHORIZED,
                            "TOKEN_REQUIRED",
                            "authentication required; send a token in the header Authorization: Bearer TOKEN, or in the parameter access_token")
                    .with("www-authenticate", "Bearer realm=\"Braid\"");
        }
        origins.checkHost(request);
        var unused = logins.users()
                .authenticate(request, "STREAM")
                .thenAccept(user -> serve(exchange, request, user, Optional.empty()))
                .exceptionally(failure -> reject(exchange, failure));
    }

    private void serve(Exchange exchange, Request request, Identity user, Optional<ApplicationToken> token) {
        CrossSiteCheck.checkMediaType(request);
        Principal holder = token.map(ApplicationToken::holder).orElse(user.principal());
        SharedCapacity.Lease bytes =
                memory.open(user.principal(), holder, (long) REQUEST_BYTES + exchange.connectionBytes());
        dispatcher.serve(router, exchange, request, new Granted(this, user, token, bytes));
    }

    private void respond(Exchange exchange, Response response) {
        statuses.accept(response.status().code());
        exchange.respond(response);
    }

    private record Granted(
            ApplicationApi api, Identity identity, Optional<ApplicationToken> token, SharedCapacity.Lease memory)
            implements RequestAdmission {
        @Override
        public CompletableFuture<Response> run(Route route, Call call) {
            token.flatMap(ApplicationToken::idOwner).ifPresent(call.client()::actFor);
            return token.isPresent() && token.get().scope().isPresent()
                    ? api.logins.guard().run(token.get().scope().get(), route, call)
                    : route.handler().handle(call);
        }

        @Override
        public boolean streamsBodies() {
            return true;
        }

        @Override
        public HttpError revoked() {
            return token.isPresent()
                    ? invalidToken("the token has expired or was revoked; request a new one")
                    : HttpAuthenticator.unauthenticated("the credentials are no longer valid");
        }

        @Override
        public void onResponse(Response response) {
            api.statuses.accept(response.status().code());
        }

        @Override
        public void close() {
            memory.close();
        }
    }
}
