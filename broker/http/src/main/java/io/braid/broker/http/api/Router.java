package io.braid.broker.http.api;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** Finds the route of a request. Immutable. */
public final class Router {
    private final List<Route> routes;

    public Router(List<Route> routes) {
        this.routes = List.copyOf(routes);
    }

    /** A matched route, with the decoded values of its path variables. */
    record Match(Route route, Map<String, String> path) {}

    /** Returns the matching route, or throws a 404 or 405 error. */
    Match find(String method, String path) {
        List<String> segments = List.of(path.split("/", -1));
        TreeSet<String> methods = new TreeSet<>();
        String wanted = method.equals("HEAD") ? "GET" : method;
        for (Route route : routes) {
            if (matches(route.segments(), segments)) {
                if (route.method().equals(wanted)) {
                    return new Match(route, variables(route.segments(), segments));
                }
                methods.add(route.method());
            }
        }
        if (methods.isEmpty()) {
            throw new HttpError(
                    HttpResponseStatus.NOT_FOUND,
                    "NOT_FOUND",
                    "unknown path " + path + "; see /v1/openapi.json for all paths");
        }
        throw new HttpError(
                        HttpResponseStatus.METHOD_NOT_ALLOWED,
                        "METHOD_NOT_ALLOWED",
                        path + " supports " + String.join(", ", methods) + ", not " + method)
                .with("allow", String.join(", ", methods));
    }

    private static boolean isVariable(String segment) {
        return segment.startsWith("{");
    }

    private static boolean matches(List<String> template, List<String> segments) {
        if (template.size() != segments.size()) {
            return false;
        }
        for (int i = 0; i < template.size(); i++) {
            String expected = template.get(i);
            if (isVariable(expected) ? segments.get(i).isEmpty() : !expected.equals(segments.get(i))) {
                return false;
            }
        }
        return true;
    }

    private static Map<String, String> variables(List<String> template, List<String> segments) {
        Map<String, String> variables = new HashMap<>();
        for (int i = 0; i < template.size(); i++) {
            if (isVariable(template.get(i))) {
                String name = template.get(i).substring(1, template.get(i).length() - 1);
                variables.put(name, UrlDecoding.pathSegment(segments.get(i)));
            }
        }
        return variables;
    }
}
