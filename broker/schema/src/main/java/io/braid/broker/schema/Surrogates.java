package io.braid.broker.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.protocol.json.Json;
import io.braid.protocol.text.Utf8;
import java.util.Map;

/** Rejects unpaired surrogates, which JSON can escape but UTF-8 cannot encode. */
final class Surrogates {
    private Surrogates() {}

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
        int at = Utf8.findUnpairedSurrogate(text, 0);
        if (at >= 0) {
            throw new SchemaException(
                    "a string has the unpaired surrogate " + Json.escapeUnpairedSurrogates(text.substring(at, at + 1))
                            + ", which UTF-8 cannot encode; remove it, or complete the pair");
        }
    }
}
