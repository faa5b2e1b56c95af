package io.braid.broker.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The policy for plaintext requests on a TLS listener. Metrics and health checks are exempt; all other
 * requests are directed to HTTPS. Stateless.
 */
final class PlaintextPolicy {
    private static final Set<String> PUBLIC_PATHS = Set.of("/metrics", "/healthz", "/readyz");
    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9_.:\\[\\]-]+");

    private PlaintextPolicy() {}

    /** Returns the response that rejects or redirects the request, or empty if the request may be served. */
    static Optional<Response> rejection(Request request) {
        if (request.peer().encrypted() || PUBLIC_PATHS.contains(request.path())) {
            return Optional.empty();
        }
        String host = request.header(HttpHeaderNames.HOST)
                .filter(name -> HOST.matcher(name).matches())
                .orElse("");
        String where = host.isEmpty() ? "https" : "https://" + host + request.prefix() + request.path();
        if (AdminServer.isApiPath(request.path())) {
            return Optional.of(Response.error(
                    request, HttpResponseStatus.FORBIDDEN, "TLS_REQUIRED", "this port requires TLS; use " + where));
        }
        Response response = Response.of(HttpResponseStatus.TEMPORARY_REDIRECT, "this port requires TLS; use " + where);
        return Optional.of(host.isEmpty() ? response : response.with("location", where + query(request)));
    }

    private static String query(Request request) {
        return request.query().isEmpty() ? "" : "?" + request.query();
    }
}
