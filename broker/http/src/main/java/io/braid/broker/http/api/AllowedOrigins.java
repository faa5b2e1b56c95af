package io.braid.broker.http.api;

import io.braid.broker.http.Request;
import io.braid.broker.http.Response;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The CORS policy of the stream listener. It never allows ambient credentials, such as a password that the browser has cached, so a page sends
 * its token explicitly. Immutable.
 */
public final class AllowedOrigins {
    /** A stream can have any content type, so a browser must neither run it as a page nor embed it in another site. */
    private static final Map<String, String> ALWAYS = Map.of(
            "x-content-type-options",
            "nosniff",
            "cross-origin-resource-policy",
            "same-origin",
            "content-security-policy",
            "sandbox",
            "vary",
            "origin");

    private final Map<String, Map<String, String>> headers = new HashMap<>();
    private final CrossSiteCheck sites;

    /**
     * Creates the policy.
     *
     * @param origins the origins as browsers send them, or {@code *}
     * @param names the host names of this node
     */
    public AllowedOrigins(Collection<String> origins, Collection<String> names) {
        this.sites = new CrossSiteCheck(names);
        for (String origin : origins) {
            Map<String, String> all = new HashMap<>(ALWAYS);
            all.put("access-control-allow-origin", origin);
            all.put("access-control-expose-headers", "*");
            headers.put(origin, all);
        }
    }

    /** Returns the headers of every response to a request. */
    Map<String, String> headersFor(Request request) {
        return allowed(request).orElse(ALWAYS);
    }

    /** Lets a page read the error for oversized headers, which hide its origin. The error reveals no data. */
    Map<String, String> headersForUnknownOrigin() {
        return headers.isEmpty() ? Map.of() : Map.of("access-control-allow-origin", "*");
    }

    private Optional<Map<String, String>> allowed(Request request) {
        return request.header(HttpHeaderNames.ORIGIN).map(origin -> headers.getOrDefault(origin, headers.get("*")));
    }

    /** Rejects a request from a page of another site. */
    void check(Request request) {
        if (allowed(request).isEmpty() && sites.isCrossOrigin(request)) {
            throw CrossSiteCheck.forbidden("requests from the origin "
                    + request.header(HttpHeaderNames.ORIGIN).orElse("")
                    + " are not allowed; add it to stream.allowed.origins");
        }
    }

    /** Rejects an unknown host name. Through DNS rebinding, any page could otherwise use a listener that requires no credentials. */
    void checkHost(Request request) {
        sites.checkHost(request);
    }

    static Response preflight(Request request) {
        return Response.empty(HttpResponseStatus.NO_CONTENT)
                .with("access-control-allow-methods", "GET, HEAD, POST, PUT, DELETE")
                .with(
                        "access-control-allow-headers",
                        request.header(HttpHeaderNames.ACCESS_CONTROL_REQUEST_HEADERS)
                                .orElse("*"))
                .with("access-control-max-age", "7200");
    }
}
