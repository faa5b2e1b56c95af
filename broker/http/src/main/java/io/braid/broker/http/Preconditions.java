package io.braid.broker.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The {@code If-Match} and {@code If-None-Match} headers of a request (RFC 9110, section 13). Tags are accepted without quotes too. A tag without a topic
 * id, such as {@code 17}, matches {@code 17@ID}, and both match {@code 17@ID~EPOCH}. Immutable.
 */
public final class Preconditions {
    private static final Pattern ELEMENT = Pattern.compile("(W/)?\"([^\"]*)\"|[^\\s,\"]+");

    private record Tags(boolean any, List<String> values) {
        boolean match(Predicate<String> isCurrent) {
            return any || values.stream().anyMatch(isCurrent);
        }
    }

    private final Optional<Tags> ifMatch;
    private final Optional<Tags> ifNoneMatch;

    private Preconditions(Optional<Tags> ifMatch, Optional<Tags> ifNoneMatch) {
        this.ifMatch = ifMatch;
        this.ifNoneMatch = ifNoneMatch;
    }

    public static Preconditions of(Request request) {
        return new Preconditions(
                request.list(HttpHeaderNames.IF_MATCH).map(list -> parse(list, false)),
                request.list(HttpHeaderNames.IF_NONE_MATCH).map(list -> parse(list, true)));
    }

    private static Tags parse(String list, boolean withWeak) {
        List<String> values = new ArrayList<>();
        boolean any = false;
        for (Matcher element = ELEMENT.matcher(list); element.find(); ) {
            if (element.group().equals("*")) {
                any = true;
            } else if (element.group(1) == null || withWeak) {
                values.add(element.group(2) == null ? element.group() : element.group(2));
            }
        }
        return new Tags(any, values);
    }

    public boolean isEmpty() {
        return ifMatch.isEmpty() && ifNoneMatch.isEmpty();
    }

    public boolean hasIfMatch() {
        return ifMatch.isPresent();
    }

    /** Whether the request has {@code If-None-Match: *}. */
    public boolean requiresAbsence() {
        return ifNoneMatch.filter(Tags::any).isPresent();
    }

    /** Returns the strong tags of {@code If-Match}; one must be current. Empty if the header is absent or {@code *}. */
    public Optional<List<String>> requiredTags() {
        return ifMatch.filter(tags -> !tags.any()).map(Tags::values);
    }

    /** Returns the tags of {@code If-None-Match}, none of which may be current. */
    public List<String> excludedTags() {
        return ifNoneMatch.map(Tags::values).orElse(List.of());
    }

    /** Evaluates both headers for an existing resource with the given unquoted tags, which may be none. */
    public boolean holdFor(List<String> current) {
        return passesIfMatch(current) && passesIfNoneMatch(current);
    }

    private boolean passesIfMatch(List<String> current) {
        return ifMatch.map(tags -> tags.match(among(current))).orElse(true);
    }

    private boolean passesIfNoneMatch(List<String> current) {
        return ifNoneMatch.map(tags -> !tags.match(among(current))).orElse(true);
    }

    private static Predicate<String> among(List<String> current) {
        return given -> current.stream()
                .anyMatch(tag -> tag.equals(given) || tag.startsWith(given + "@") || tag.startsWith(given + "~"));
    }

    /** Marks a response whose body may differ from an earlier one with the same ETag (RFC 9110, section 12.5.5). */
    public static Response withoutRevalidation(Response response) {
        return response.with("vary", "*");
    }

    /** Replaces a successful response to GET or HEAD with 412 or 304 if a precondition is false. */
    public Response applyToRead(Response response) {
        if (isEmpty() || !response.status().equals(HttpResponseStatus.OK)) {
            return response;
        }
        List<String> current = response.header("etag").map(tag -> tag.replace("\"", "")).stream()
                .toList();
        boolean revalidates = response.header("vary").filter("*"::equals).isEmpty();
        if (passesIfMatch(current) && passesIfNoneMatch(revalidates ? current : List.of())) {
            return response;
        }
        Response failed = passesIfMatch(current)
                ? Response.empty(HttpResponseStatus.NOT_MODIFIED)
                : Response.error(
                        HttpResponseStatus.PRECONDITION_FAILED,
                        "PRECONDITION_FAILED",
                        "If-Match does not contain the current ETag");
        for (String name : List.of("etag", "cache-control")) {
            if (response.header(name).isPresent()) {
                failed = failed.with(name, response.header(name).get());
            }
        }
        return failed;
    }
}
