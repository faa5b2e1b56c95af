package io.braid.broker.http.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.http.Response;
import io.braid.broker.quota.HolderQuotas;
import io.braid.broker.token.TokenScope;
import io.braid.broker.token.TokenScope.Operation;
import io.braid.image.ClusterImage;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Enforces the scope of a token and the quotas of its holder before a route runs. It denies every route that declares no
 * {@link Permission}. The route then checks the issuer's ACLs as usual. Immutable.
 *
 * @param streamTopics maps the raw path of a Durable Stream to its topic
 */
public record TokenGuard(Cluster cluster, UnaryOperator<String> streamTopics, HolderQuotas quotas) {
    private static final String EXACT_KEY = "exactKey";

    /** The parameters that cannot change which stored key the request's key selects. */
    private static final Set<String> SAFE_WITH_KEYS = Set.of(
            "key",
            EXACT_KEY,
            "where",
            "partition",
            "from",
            "direction",
            "value",
            "header",
            "as",
            "limit",
            "maxBytes",
            "maxValue",
            "lastEventId",
            "prefix",
            "after",
            "latest",
            "decode",
            "valueSchema",
            "valueMessage");

    CompletableFuture<Response> run(TokenScope scope, Route route, Call call) {
        Permission needed = route.permission().orElseThrow(() -> denied("this route"));
        Operation operation = needed.operation();
        boolean isStream = needed.target() == Permission.Target.STREAM;
        String topic = isStream ? streamTopics.apply(call.path("path")) : call.path("topic");
        HolderQuotas.Holder holder = quotas.of(
                call.caller().principal().name(),
                call.caller().clientId(),
                call.holder().name());
        call.client().readAs(holder);
        switch (needed.target()) {
            case TOPIC, STREAM -> require(scope, operation, topic, call.key());
            case FILTERED_TOPIC -> require(scope, operation, topic, filterKey(call));
            case KEY_RANGE -> requireRange(scope, topic, call.query().bytes("prefix"));
            case TOPIC_AND_KEYS -> {
                requireOperation(scope, operation);
                requireTopic(scope, topic);
                call.client().limitTo(scope);
            }
            case GROUP -> requireGroup(scope, call);
            case KEYS_IN_BODY -> {
                checkParameters(scope, call.query());
                call.client().limitTo(scope);
                return route.handler().handle(metered(call, holder));
            }
            case GROUP_AND_TOPIC -> {
                reject(holder.checkRead());
                return inGroup(
                        scope, route, call, body -> require(scope, Operation.READ, topicOf(body), Optional.empty()));
            }
            case GROUP_AND_POSITIONS -> {
                // A position names no key, so a token that is limited to keys may wait too.
                return inGroup(
                        scope,
                        route,
                        call,
                        body -> body.path("positions").forEach(one -> requireTopic(scope, topicOf(one))));
            }
        }
        checkParameters(scope, call.query());
        if (topic == null) {
            return route.handler().handle(call);
        }
        if (operation == Operation.READ || operation == Operation.DELETE) {
            reject(operation == Operation.READ ? holder.checkRead() : holder.tryChangeTopic());
            // A key that ends with an asterisk must not select a prefix.
            return route.handler().handle(scope.limitsKeys() ? call.withFlag(EXACT_KEY) : call);
        }
        Call write = metered(call, holder);
        if (isStream && operation == Operation.WRITE) {
            return route.handler().handle(write);
        }
        // The other writes can create a missing topic.
        return scope.operations().contains(Operation.CREATE)
                ? exists(call, topic).thenCompose(exists -> {
                    if (!exists) {
                        reject(holder.tryChangeTopic());
                    }
                    return route.handler().handle(write);
                })
                : cluster.withTopic(call, existing -> route.handler().handle(write));
    }

    private static Call metered(Call call, HolderQuotas.Holder holder) {
        return call.withContent(() -> call.content().get().thenApply(body -> {
            reject(holder.tryWrite(body.available()));
            return body;
        }));
    }

    /** Completes on the event loop if the caller runs there, but does not read the disk there. */
    private CompletableFuture<Boolean> exists(Call call, String topic) {
        ClusterImage image = cluster.image();
        return image.hasTopicFiles()
                        && !image.isTopicInMemory(topic)
                        && call.client().isOnLoop()
                ? CompletableFuture.supplyAsync(
                                () -> image.topic(topic), call.client().executor())
                        .thenApplyAsync(Optional::isPresent, call.client().eventLoop())
                : CompletableFuture.completedFuture(image.topic(topic).isPresent());
    }

    private static void reject(Optional<HolderQuotas.Excess> excess) {
        if (excess.isPresent()) {
            throw HttpError.overQuota(excess.get().message(), excess.get().waitMs() / 1000 + 1);
        }
    }

    private static Optional<byte[]> filterKey(Call call) {
        return call.query().text("key").map(key -> key.getBytes(StandardCharsets.UTF_8));
    }

    /** @param key the only key that the request can reach, or empty if it can reach all */
    static void require(TokenScope scope, Operation operation, String topic, Optional<byte[]> key) {
        requireOperation(scope, operation);
        requireTopic(scope, topic);
        if (scope.limitsKeys() && key.filter(scope::namesKey).isEmpty()) {
            throw denied(
                    key.isPresent() ? "this key" : "all keys of the topic; use /keys/KEY, or read /records?key=KEY");
        }
    }

    private static void requireOperation(TokenScope scope, Operation operation) {
        if (!scope.operations().contains(operation)) {
            throw denied("the operation " + operation);
        }
    }

    static void requireTopic(TokenScope scope, String topic) {
        if (!scope.coversTopic(topic)) {
            throw denied("the topic " + topic);
        }
    }

    private static String topicOf(JsonNode object) {
        return Call.string(object, "topic").orElseThrow(() -> HttpError.invalid("the field topic is required"));
    }

    /** A key that the token names is no valid prefix, because other keys can start with it. */
    private static void requireRange(TokenScope scope, String topic, byte[] prefix) {
        boolean inRange = scope.keyPrefix()
                .map(own -> own.getBytes(StandardCharsets.UTF_8))
                .filter(own -> Arrays.equals(own, 0, own.length, prefix, 0, Math.min(own.length, prefix.length)))
                .isPresent();
        if (scope.limitsKeys() && !inRange) {
            throw denied("all keys with prefix=" + new String(prefix, StandardCharsets.UTF_8)
                    + scope.keyPrefix()
                            .map(own -> "; use a prefix that starts with " + own)
                            .orElse("; a listing needs a token with a keyPrefix"));
        }
        require(scope, Operation.READ, topic, Optional.of(prefix));
    }

    private static void requireGroup(TokenScope scope, Call call) {
        if (!scope.operations().contains(Operation.READ) || !scope.groups().contains(call.path("group"))) {
            throw denied("reads in the group " + call.path("group"));
        }
    }

    /** Reads the body first, because it names the topics. */
    private static CompletableFuture<Response> inGroup(
            TokenScope scope, Route route, Call call, Consumer<JsonNode> check) {
        requireGroup(scope, call);
        return call.content().get().thenCompose(body -> {
            check.accept(JsonInput.tree(body));
            body.reset();
            return route.handler().handle(call.withContent(() -> CompletableFuture.completedFuture(body)));
        });
    }

    private static void checkParameters(TokenScope scope, Query query) {
        for (String name : query.names()) {
            if (scope.limitsKeys() && !SAFE_WITH_KEYS.contains(name)) {
                throw denied("the parameter " + name + ", because it is limited to keys");
            }
            if (name.endsWith("Schema") && !List.of("latest", "none").contains(query.text(name, ""))) {
                throw denied("the schemas of other topics; set " + name + " to latest or none");
            }
        }
    }

    private static HttpError denied(String what) {
        return new HttpError(HttpResponseStatus.FORBIDDEN, "INSUFFICIENT_SCOPE", "the token does not cover " + what)
                .with("www-authenticate", "Bearer realm=\"Braid\", error=\"insufficient_scope\"");
    }
}
