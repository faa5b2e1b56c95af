package io.braid.broker.schema;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;

/** Handles unpaired surrogates, which JSON can escape but UTF-8 cannot encode. */
final class Surrogates {
    private Surrogates() {}

    /** Returns equivalent JSON that UTF-8 can encode. */
    static String escape(String json) {
        StringBuilder escaped = new StringBuilder();
        int from = 0;
        for (int at = find(json, 0); at >= 0; at = find(json, from)) {
            escaped.append(json, from, at).append("\\u").append(Integer.toHexString(json.charAt(at)));
            from = at + 1;
        }
        return from == 0 ? json : escaped.append(json, from, json.length()).toString();
    }

    /** Throws if a key or string of a tree has an unpaired surrogate. */
    static void reject(JsonNode json) throws SchemaException {
        if (json.isTextual()) {
            reject(json.textValue());
        }
        for (Map.Entry<String, JsonNode> property : json.properties()) {
            reject(property.getKey());
            try {
                reject(property.getValue());
            } catch (SchemaException e) {
                throw e.inField(property.getKey());
            }
        }
        for (int i = 0; json.isArray() && i < json.size(); i++) {
            reject(json.get(i));
        }
    }

    private static void reject(String text) throws SchemaException {
        int at = find(text, 0);
        if (at >= 0) {
            throw new SchemaException("a string has the unpaired surrogate " + escape(text.substring(at, at + 1))
                    + ", which UTF-8 cannot encode; remove it, or complete the pair");
        }
    }

    private static int find(String text, int from) {
        int at = from;
        while (at < text.length()) {
            int point = text.codePointAt(at);
            if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
                return at;
            }
            at += Character.charCount(point);
        }
        return -1;
    }
}
