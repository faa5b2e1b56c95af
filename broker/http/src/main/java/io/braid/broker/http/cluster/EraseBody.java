package io.braid.broker.http.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.braid.broker.config.value.Quantities;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.JsonInput;
import io.braid.broker.operator.EraseRequest;
import io.braid.controller.ErasureDecisions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Parses the body of an erasure. Errors name a key's position instead of the key. Stateless. */
final class EraseBody {
    private EraseBody() {}

    /** Rejects unknown fields and an empty list of keys, because a request without keys erases the entire topic. */
    static EraseRequest read(JsonParser in, long id, boolean dryRun) throws IOException {
        Map<String, String> strings = new HashMap<>();
        Set<String> seen = new HashSet<>();
        List<byte[]> keys = List.of();
        boolean tombstones = false;
        for (String field = in.nextFieldName(); field != null; field = in.nextFieldName()) {
            require(
                    Set.of("topic", "prefix", "keys", "deadline", "tombstone").contains(field),
                    "unknown field " + field + "; use topic or prefix, and optionally keys, tombstone and deadline");
            require(seen.add(field), field + " appears twice");
            if (field.equals("keys")) {
                keys = readKeys(in);
            } else if (field.equals("tombstone")) {
                require(in.nextToken().isBoolean(), "tombstone must be true or false");
                tombstones = in.getBooleanValue();
            } else {
                require(
                        in.nextToken() == JsonToken.VALUE_STRING
                                && in.getTextLength() <= JsonInput.MAX_TREE_STRING_BYTES,
                        field + " must be a short string");
                strings.put(field, in.getText());
            }
        }
        boolean prefixed = seen.contains("prefix");
        require(prefixed != seen.contains("topic"), "specify either topic or prefix");
        return new EraseRequest(
                id,
                strings.get(prefixed ? "prefix" : "topic"),
                prefixed,
                keys,
                seen.contains("deadline") ? withinMs(strings.get("deadline")) : 0,
                dryRun,
                tombstones);
    }

    /** Reads a body whose only field is the text of a key file. */
    static String readText(JsonParser in) throws IOException {
        String text = "text".equals(in.nextFieldName()) ? in.nextTextValue() : null;
        require(text != null && in.nextToken() == JsonToken.END_OBJECT, "the body must have only the string text");
        return text;
    }

    private static long withinMs(String deadline) {
        try {
            return Math.max(1, Quantities.milliseconds(deadline));
        } catch (IllegalArgumentException e) {
            throw HttpError.invalid("deadline " + deadline + " " + e.getMessage());
        }
    }

    private static List<byte[]> readKeys(JsonParser in) throws IOException {
        List<byte[]> keys = new ArrayList<>();
        require(in.nextToken() == JsonToken.START_ARRAY, "keys must be an array");
        while (in.nextToken() != JsonToken.END_ARRAY) {
            require(
                    keys.size() < ErasureDecisions.MAX_KEYS,
                    "send at most " + ErasureDecisions.MAX_KEYS + " keys at a time");
            keys.add(readKey(in)
                    .orElseThrow(() -> HttpError.invalid(
                            "keys[" + keys.size() + "] must be a string, an integer or {\"base64\": \"...\"}")));
        }
        require(!keys.isEmpty(), "keys is empty; omit it to erase the entire topic");
        return keys;
    }

    private static Optional<byte[]> readKey(JsonParser in) throws IOException {
        if (in.hasToken(JsonToken.VALUE_STRING) || in.hasToken(JsonToken.VALUE_NUMBER_INT)) {
            return Optional.of(in.getText().getBytes(UTF_8));
        }
        String encoded =
                in.hasToken(JsonToken.START_OBJECT) && "base64".equals(in.nextFieldName()) ? in.nextTextValue() : null;
        try {
            return encoded != null && in.nextToken() == JsonToken.END_OBJECT
                    ? Optional.of(Base64.getDecoder().decode(encoded))
                    : Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw HttpError.invalid(problem);
        }
    }
}
