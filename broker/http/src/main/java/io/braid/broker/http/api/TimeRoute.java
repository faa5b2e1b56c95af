package io.braid.broker.http.api;

import io.braid.broker.config.value.Times;
import io.braid.broker.http.Response;
import io.braid.protocol.json.Fields;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Parses a time in the user's zone, so that the console needs no parser. Stateless. */
public final class TimeRoute {
    private TimeRoute() {}

    public static Route route() {
        return Route.get("/v1/time", TimeRoute::parse, "text", "zone");
    }

    private static CompletableFuture<Response> parse(Call call) {
        String text = call.query().text("text", "now");
        Optional<ZoneId> zone = call.query().text("zone").map(TimeRoute::zone);
        try {
            long timeMs = Times.position(text.strip(), call.client().runtime().wallMs(), zone);
            return CompletableFuture.completedFuture(Response.json(Fields.of("time", timeMs)));
        } catch (IllegalArgumentException e) {
            throw HttpError.invalid("\"" + text + "\" " + e.getMessage());
        }
    }

    private static ZoneId zone(String name) {
        try {
            return ZoneId.of(name);
        } catch (DateTimeException e) {
            throw HttpError.invalid("zone=" + name + " is unknown; use a time zone such as Europe/Berlin or UTC");
        }
    }
}
