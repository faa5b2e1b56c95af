package io.braid.broker.http.api;

import io.braid.broker.http.Answer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * One kind of request. Immutable.
 *
 * @param template a path in which {@code {name}} stands for any text without a slash
 * @param parameters that it may have in its query
 */
public record Route(String method, String template, Set<String> parameters, Handler handler) {

    /** Does what a request asks for. */
    @FunctionalInterface
    public interface Handler {
        /**
         * The answer, or a {@link Refusal} in its place, thrown here or by the future. On a thread for such requests: may compute, and must not wait.
         */
        CompletableFuture<Answer> handle(Call call);
    }

    public Route {
        parameters = Set.copyOf(parameters);
    }

    public static Route get(String template, Handler handler, String... parameters) {
        return new Route("GET", template, Set.of(parameters), handler);
    }

    public static Route post(String template, Handler handler, String... parameters) {
        return new Route("POST", template, Set.of(parameters), handler);
    }

    public static Route patch(String template, Handler handler, String... parameters) {
        return new Route("PATCH", template, Set.of(parameters), handler);
    }

    public static Route delete(String template, Handler handler, String... parameters) {
        return new Route("DELETE", template, Set.of(parameters), handler);
    }

    List<String> segments() {
        return List.of(template.split("/", -1));
    }
}
