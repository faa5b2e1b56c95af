package io.braid.broker.fuzz;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.config.value.ConfigKey;
import io.braid.protocol.message.ByteWriter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Generates one HTTP request for an operation of the OpenAPI description or of the Durable Streams protocol. */
final class HttpRequests {
    private final JsonNode description;
    private final Choices choices;
    private final Resources resources;
    private final JsonValues json;
    private final String topic;
    private final Optional<String> token;

    HttpRequests(JsonNode description, Choices choices, Resources resources, Optional<String> token) {
        this.token = token;
        this.description = description;
        this.choices = choices;
        this.resources = resources;
        json = new JsonValues(choices);
        topic = choices.pick(choices.oneIn(4) ? Resources.VIEWS : Resources.TOPICS);
    }

    byte[] next(String method, String route) {
        JsonNode path = description.path("paths").path(route);
        JsonNode operation = path.path(method.toLowerCase(Locale.ROOT));
        boolean altersTopic = method.equals("DELETE") || method.equals("PATCH");
        String target = route;
        List<String> query = new ArrayList<>();
        // A route with many parameters rejects nearly every random combination of them.
        boolean minimal = choices.oneIn(3);
        List<String> headers = commonHeaders();
        for (JsonNode parameters : List.of(path.path("parameters"), operation.path("parameters"))) {
            for (JsonNode reference : parameters) {
                JsonNode parameter = resolve(reference);
                if (minimal && !parameter.path("required").asBoolean()) {
                    continue;
                }
                String name = parameter.path("name").asText();
                String value = choices.string(
                        plausible(altersTopic && name.equals("topic") ? "name" : name, parameter.path("schema")));
                switch (parameter.path("in").asText()) {
                    case "path" -> target = target.replace("{" + name + "}", escape(value));
                    case "query" ->
                        query.addAll(Collections.nCopies(
                                choices.oneIn(3) ? 1 : choices.odd() ? choices.below(3) : 0,
                                name + "=" + escape(value)));
                    default -> headers.addAll(Collections.nCopies(choices.oneIn(4) ? 1 : 0, name + ": " + value));
                }
            }
        }
        JsonNode schema = operation.at("/requestBody/content/application~1json/schema");
        byte[] body = OddStrings.encode(schema.isMissingNode() ? "" : value("", schema));
        String line = (choices.oneIn(30) ? choices.pick("HEAD", "OPTIONS", "PUT", "TRACE", "get") : method) + " "
                + rarelyOdd(target) + (query.isEmpty() ? "" : "?" + String.join("&", query))
                + (choices.oneIn(30) ? " HTTP/1.0" : " HTTP/1.1");
        return assemble(line, headers, choices.odd() && body.length > 0 ? Mutations.mutate(choices, body) : body);
    }

    /** Generates a request of the Durable Streams protocol, which may continue at the offset of an earlier response. */
    byte[] durable(String method, String stream, String offset) {
        List<String> headers = commonHeaders();
        if (choices.oneIn(3)) {
            headers.add(choices.pick(
                    "Stream-Seq: " + choices.string(number()),
                    "Stream-TTL: " + choices.string(number()),
                    "Stream-Expires-At: " + choices.string(time()),
                    "Stream-Closed: " + choices.string("true"),
                    "Last-Event-ID: " + choices.string(offset)));
        }
        if (choices.oneIn(3)) {
            for (String name : List.of("Id", "Epoch", "Seq")) {
                headers.add("Producer-" + name + ": " + choices.string(number()));
            }
        }
        String query = "?offset=" + escape(choices.string(choices.pick("-1", "now", offset))) + "&live="
                + escape(choices.string(choices.pick("false", "sse", "long-poll"))) + "&cursor="
                + escape(choices.string(number()));
        String body = method.equals("PUT") || method.equals("POST") ? json.array(json.string("text")) : "";
        return assemble(
                method + " /v1/stream/" + rarelyOdd(stream) + query + " HTTP/1.1", headers, OddStrings.encode(body));
    }

    private List<String> commonHeaders() {
        String credentials = choices.oneIn(15)
                ? choices.string(User.GUEST.login()) + ":" + choices.string(User.PASSWORD)
                : User.WEB.login() + ":" + User.PASSWORD;
        List<String> headers = new ArrayList<>(List.of(
                "Host: " + rarelyOdd("127.0.0.1"),
                "Authorization: "
                        + rarelyOdd(token.map("Bearer "::concat)
                                .orElse("Basic " + Base64.getEncoder().encodeToString(OddStrings.encode(credentials)))),
                "Content-Type: " + rarelyOdd("application/json")));
        if (choices.oneIn(8)) {
            headers.add("Accept: " + choices.string("text/event-stream"));
        }
        if (choices.oneIn(4)) {
            String name = choices.pick(
                    "Last-Event-ID",
                    "If-Match",
                    "If-None-Match",
                    "Origin",
                    "Expect",
                    "Accept-Encoding",
                    "Content-Encoding",
                    "Range",
                    "Sec-Fetch-Site",
                    "X-Forwarded-Prefix",
                    "Connection");
            headers.add(name + ": " + choices.string(choices.pick(position(), entityTag(), "*", "gzip", "close")));
        }
        return headers;
    }

    private byte[] assemble(String line, List<String> headers, byte[] body) {
        boolean chunked = body.length > 0 && choices.oneIn(6);
        headers.add(chunked ? "Transfer-Encoding: chunked" : "Content-Length: " + body.length);
        ByteWriter out = new ByteWriter();
        out.writeRaw(OddStrings.encode(line + "\r\n" + String.join("\r\n", headers) + "\r\n\r\n"
                + (chunked ? Integer.toHexString(body.length) + "\r\n" : "")));
        out.writeRaw(body);
        out.writeRaw(OddStrings.encode(chunked ? "\r\n0\r\n\r\n" : ""));
        return out.toByteArray();
    }

    private String rarelyOdd(String plausible) {
        return choices.oneIn(5) ? choices.string(plausible) : plausible;
    }

    private JsonNode resolve(JsonNode node) {
        return node.has("$ref") ? description.at(node.get("$ref").asText().substring(1)) : node;
    }

    private String value(String name, JsonNode reference) {
        JsonNode schema = resolve(reference);
        if (choices.odd() && choices.oneIn(3)) {
            return json.any();
        }
        if (schema.has("oneOf")) {
            return value(
                    name,
                    schema.get("oneOf").get(choices.below(schema.get("oneOf").size())));
        }
        return switch (name.equals("settings") || name.equals("headers") || name.equals("timestamp")
                ? name
                : schema.path("type").asText()) {
            case "settings" -> {
                ConfigKey<?> key = choices.pick(Settings.TOPIC);
                yield json.object(List.of(key.name(), json.string(Settings.value(choices, key))));
            }
            case "headers" ->
                choices.oneIn(2)
                        ? json.object(List.of("a", json.any()))
                        : json.array(json.object(List.of("name", json.string("a"), "value", json.string("b"))));
            case "timestamp" -> choices.oneIn(2) ? json.number(choices.boundary(Long.SIZE)) : json.string(time());
            case "object" -> object(schema);
            case "array" -> json.array(value(name, schema.path("items")));
            case "integer" -> json.number(name.equals("partitions") ? choices.size(30) : 1);
            case "string" -> json.string(plausible(name, schema));
            default -> choices.oneIn(3) ? json.any() : json.string("text");
        };
    }

    private String object(JsonNode schema) {
        List<String> members = new ArrayList<>();
        schema.path("properties").fieldNames().forEachRemaining(name -> {
            if (schema.path("required").toString().contains('"' + name + '"') || choices.oneIn(2)) {
                members.addAll(
                        List.of(name, value(name, schema.get("properties").get(name))));
            }
        });
        return json.object(members);
    }

    private String plausible(String name, JsonNode schema) {
        if (schema.has("enum")) {
            return schema.get("enum")
                    .get(choices.below(schema.get("enum").size()))
                    .asText();
        }
        return switch (schema.path("type").asText().equals("string")
                ? name
                : schema.path("type").asText()) {
            case "boolean" -> Boolean.toString(choices.oneIn(2));
            case "integer" ->
                Long.toString(choices.number(
                        choices.pick(
                                schema.path("minimum").asLong(1),
                                schema.path("maximum").asLong(1)),
                        Long.SIZE));
            case "topic" -> topic;
            case "name" -> Safeguards.SPARE_PREFIX + choices.below(5);
            case "group" -> User.PREFIX + "group" + choices.below(40);
            case "prefix", "viewOf" -> choices.pick(User.PREFIX, Resources.VIEWED_PREFIX);
            case "rule" -> Safeguards.SPARE_PREFIX + choices.below(5) + "*";
            case "id" -> User.PREFIX + "transaction" + choices.below(5);
            case "keySchema", "valueSchema" -> choices.pick("none", "none", "latest", number(), topic + ":1");
            case "separator" -> ".";
            case "partition" -> choices.oneIn(4) ? number() + "-" + number() + "," + number() : number();
            case "offset" -> number();
            case "from", "to", "before", "lastEventId" -> position();
            case "after" -> choices.pick(topic, number(), topic + ":" + number(), number() + ":" + topic);
            default -> name.startsWith("If-") ? entityTag() : choices.pick("text", "key1", "a=b");
        };
    }

    private String number() {
        return Long.toString(choices.oneIn(5) ? choices.boundary(Long.SIZE) : choices.below(3));
    }

    private String time() {
        return choices.pick(
                "2020-01-01T00:00:00Z",
                "+999999999-12-31T23:59:59Z",
                "-999999999-01-01T00:00:00Z",
                "1969-12-31T23:59:59+18:00",
                number());
    }

    private String position() {
        String offsets = number() + ":" + number() + "," + number() + ":" + number();
        return choices.pick(
                "earliest",
                "latest",
                number(),
                "last:" + number(),
                "time:" + time(),
                offsets,
                offsets + "@" + resources.topicId(topic) + (token.isPresent() ? "~" + offsets : ""));
    }

    private String entityTag() {
        return choices.pick("", "", "W/", "\"0\", ")
                + '"'
                + number()
                + choices.pick("", "@" + resources.topicId(topic))
                + '"';
    }

    /** Percent-encodes a value, but sometimes leaves it as it is. */
    private String escape(String value) {
        if (choices.oneIn(10)) {
            return value;
        }
        StringBuilder out = new StringBuilder();
        for (byte b : OddStrings.encode(value)) {
            out.append(
                    b > 0 && (Character.isLetterOrDigit(b) || b == '.')
                            ? String.valueOf((char) b)
                            : "%" + HexFormat.of().toHexDigits(b));
        }
        return out.toString();
    }
}
