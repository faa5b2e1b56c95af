package io.braid.broker.http.api;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Finds the route of a request. Immutable. */
public final class Router {
    /** The routes by their number of path segments. */
    private final Map<Integer, List<Template>> templates;

    public Router(List<Route> routes) {
        this.templates = routes.stream().map(Template::new).collect(Collectors.groupingBy(one -> one.segments.length));
    }

    /** A matched route, with the decoded values of its path variables. */
    record Match(Route route, Map<String, String> path) {}

    /** Returns the matching route, or throws a 404 or 405 error. */
    Match find(String method, String path) {
        String[] segments = path.split("/", -1);
        TreeSet<String> methods = new TreeSet<>();
        String wanted = method.equals("HEAD") ? "GET" : method;
        for (Template template : templates.getOrDefault(segments.length, List.of())) {
            if (template.matches(segments)) {
                if (template.route.method().equals(wanted)) {
                    return new Match(template.route, template.variables(segments));
                }
                methods.add(template.route.method());
            }
        }
        if (methods.isEmpty()) {
            throw new HttpError(
                    HttpResponseStatus.NOT_FOUND,
                    "NOT_FOUND",
                    "unknown path " + path
                            + (path.contains("/keys/")
                                    ? "; write a / in a key as %2F, and post an empty key to /v1/topics/TOPIC/history or /v1/topics/TOPIC/keys"
                                    : "; see /v1/openapi.json for all paths"));
        }
        throw new HttpError(
                        HttpResponseStatus.METHOD_NOT_ALLOWED,
                        "METHOD_NOT_ALLOWED",
                        path + " supports " + String.join(", ", methods) + ", not " + method)
                .with("allow", String.join(", ", methods));
    }

    private static final class Template {
        final Route route;
        final String[] segments;

        /** The name of each segment's variable, or null for a literal segment. */
        private final String[] names;

        Template(Route route) {
            this.route = route;
            this.segments = route.template().split("/", -1);
            this.names = Arrays.stream(segments)
                    .map(segment -> segment.startsWith("{") ? segment.substring(1, segment.length() - 1) : null)
                    .toArray(String[]::new);
        }

        boolean matches(String[] given) {
            for (int i = given.length - 1; i >= 0; i--) { // templates differ mostly at their end
                if (names[i] == null ? !segments[i].equals(given[i]) : given[i].isEmpty()) {
                    return false;
                }
            }
            return true;
        }

        Map<String, String> variables(String[] given) {
            Map<String, String> variables = new HashMap<>();
            for (int i = 0; i < names.length; i++) {
                if (names[i] != null) {
                    variables.put(
                            names[i],
                            names[i].equals(Call.KEY)
                                    ? UrlDecoding.pathBytes(given[i])
                                    : UrlDecoding.pathSegment(given[i]));
                }
            }
            return variables;
        }
    }
}
