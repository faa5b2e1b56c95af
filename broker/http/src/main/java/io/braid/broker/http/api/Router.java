package io.braid.broker.http.api;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Finds the route of a request. Immutable. */
public final class Router {
    private static final int USUAL_SEGMENTS = 8;

    /** The routes by their number of path segments. */
    private final Map<Integer, List<Template>> templates;

    /** The routes that match any number of further segments. */
    private final List<Template> openEnded;

    private final String advice;

    public Router(List<Route> routes) {
        this(routes, "see /v1/openapi.json for all paths");
    }

    /** Creates a router whose error for an unknown path ends with the given advice. */
    public Router(List<Route> routes, String advice) {
        // A HEAD route takes precedence over the GET route of its path.
        List<Template> all = routes.stream()
                .sorted(Comparator.comparing(route -> !route.method().equals("HEAD")))
                .map(Template::new)
                .toList();
        this.templates =
                all.stream().filter(one -> one.rest == null).collect(Collectors.groupingBy(one -> one.segments.length));
        this.openEnded = all.stream().filter(one -> one.rest != null).toList();
        this.advice = advice;
    }

    /** A matched route, with the decoded values of its path variables. */
    record Match(Route route, Map<String, String> path) {}

    /** Returns the matching route, or throws a 404 or 405 error. */
    Match find(String method, String path) {
        List<String> others = new ArrayList<>();

        for (Template template : openEnded) {
            if (path.startsWith(template.start)) {
                if (template.serves(method)) {
                    return new Match(template.route, Map.of(template.rest, path.substring(template.start.length())));
                }
                others.add(template.route.method());
            }
        }
        int[] starts = starts(path);
        for (Template template : templates.getOrDefault(starts.length - 1, List.of())) {
            if (template.matches(path, starts)) {
                if (template.serves(method)) {
                    return new Match(template.route, template.variables(path, starts));
                }
                others.add(template.route.method());
            }
        }
        TreeSet<String> methods = new TreeSet<>(others);
        if (methods.isEmpty()) {
            throw new HttpError(
                    HttpResponseStatus.NOT_FOUND,
                    "NOT_FOUND",
                    "unknown path " + path
                            + (path.contains("/keys/")
                                    ? "; write a / in a key as %2F, and post an empty key to /v1/topics/TOPIC/history or /v1/topics/TOPIC/keys"
                                    : "; " + advice));
        }
        String message = path + " supports " + String.join(", ", methods) + ", not " + method;
        if (methods.contains("GET")) {
            methods.add("HEAD");
        }
        throw new HttpError(HttpResponseStatus.METHOD_NOT_ALLOWED, "METHOD_NOT_ALLOWED", message)
                .with("allow", String.join(", ", methods));
    }

    /** Returns the start of each segment, and the start that a further one would have. Only variables are copied. */
    private static int[] starts(String path) {
        int[] starts = new int[USUAL_SEGMENTS + 2];
        int count = 1;
        for (int at = path.indexOf('/'); at >= 0; at = path.indexOf('/', at + 1)) {
            starts = count + 1 < starts.length ? starts : Arrays.copyOf(starts, 2 * starts.length);
            starts[count++] = at + 1;
        }
        starts[count] = path.length() + 1;
        return Arrays.copyOf(starts, count + 1);
    }

    private static final class Template {
        final Route route;
        final String[] segments;

        /** The name of each segment's variable, or null for a literal segment. */
        private final String[] names;

        /** The variable for the rest of the path, and the text before it; null without such a variable. */
        final String rest;

        final String start;

        Template(Route route) {
            String text = route.template();
            this.start = text.endsWith("*}") ? text.substring(0, text.indexOf('{')) : null;
            this.rest = start == null ? null : text.substring(start.length() + 1, text.length() - 2);
            this.route = route;
            this.segments = route.template().split("/", -1);
            this.names = Arrays.stream(segments)
                    .map(segment -> segment.startsWith("{") ? segment.substring(1, segment.length() - 1) : null)
                    .toArray(String[]::new);
        }

        boolean serves(String method) {
            return route.method().equals(method)
                    || (method.equals("HEAD") && route.method().equals("GET"));
        }

        boolean matches(String path, int[] starts) {
            for (int i = segments.length - 1; i >= 0; i--) { // templates differ mostly at their end
                int length = starts[i + 1] - 1 - starts[i];
                if (names[i] == null
                        ? length != segments[i].length() || !path.startsWith(segments[i], starts[i])
                        : length == 0) {
                    return false;
                }
            }
            return true;
        }

        Map<String, String> variables(String path, int[] starts) {
            Map<String, String> variables = new HashMap<>(4);
            for (int i = 0; i < names.length; i++) {
                if (names[i] != null) {
                    String given = path.substring(starts[i], starts[i + 1] - 1);
                    variables.put(
                            names[i],
                            names[i].equals(Call.KEY) || names[i].equals(Call.VALUE)
                                    ? UrlDecoding.pathBytes(given)
                                    : UrlDecoding.pathSegment(given));
                }
            }
            return variables;
        }
    }
}
