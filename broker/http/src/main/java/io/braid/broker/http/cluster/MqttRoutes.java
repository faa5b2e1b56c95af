package io.braid.broker.http.cluster;

import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.ListPage;
import io.braid.broker.http.api.Paging;
import io.braid.broker.http.api.Route;
import io.braid.broker.mqtt.MqttServer;
import io.braid.broker.mqtt.MqttServer.SessionInfo;
import io.braid.broker.mqtt.MqttServer.SessionPage;
import io.braid.protocol.json.Fields;
import io.braid.protocol.keys.KeyListPosition;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Lists the MQTT sessions of the cluster. Thread-safe.
 *
 * @param listener empty if this node has no {@code mqtt.listener}
 */
public record MqttRoutes(Cluster cluster, Optional<MqttServer> listener) {
    private static final int MAX_SHOWN_FILTERS = 10;
    private static final long NEVER_EXPIRES = 0xFFFF_FFFFL;

    public List<Route> routes() {
        return List.of(Route.get("/v1/mqtt/sessions", this::sessions, "prefix", "after", "limit"));
    }

    private CompletableFuture<Response> sessions(Call call) {
        cluster.authorizeDescribe(call);
        if (listener.isEmpty()) {
            return CompletableFuture.completedFuture(
                    Response.json(Fields.of("sessions", List.of()).with("enabled", false)));
        }
        MqttServer server = listener.get();
        return list(server, call)
                .thenApply(page -> new ListPage<>(
                                page.sessions(),
                                page.next().map(KeyListPosition::toText).orElse(""))
                        .toResponse(
                                "sessions",
                                MqttRoutes::fields,
                                Fields.of("enabled", true)
                                        .with("nodeId", cluster.nodeId())
                                        .with(
                                                "connections",
                                                server.counters().connections.sum())
                                        .with(
                                                "storedSessions",
                                                server.counters().sessions.get())));
    }

    private static CompletableFuture<SessionPage> list(MqttServer server, Call call) {
        Paging paging = Paging.of(call.query());
        try {
            return server.sessions(
                    call.query().text("prefix", ""),
                    Optional.of(paging.after()).filter(text -> !text.isEmpty()).map(KeyListPosition::parse),
                    paging.limit());
        } catch (IllegalArgumentException e) {
            throw HttpError.invalid(e.getMessage());
        }
    }

    private static Fields fields(SessionInfo session) {
        return Fields.of("owner", session.owner())
                .with("clientId", session.clientId())
                .withIf(session.connected(), "broker", session.brokerId())
                .withIf(session.connected(), "address", session.address())
                .with("since", session.sinceMs())
                .withIf(session.expirySeconds() < NEVER_EXPIRES, "expirySeconds", session.expirySeconds())
                .with("subscriptions", session.filters().size())
                .with("filters", session.filters().stream().limit(MAX_SHOWN_FILTERS))
                .with("will", session.hasWill());
    }
}
