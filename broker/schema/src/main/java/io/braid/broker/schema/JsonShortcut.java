package io.braid.broker.schema;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Accepts valid values of the most common JSON Schema keywords, in time linear in the value. The validator tracks paths
 * and annotations, which costs as much as parsing. It still decides every value that this class does not accept.
 */
final class JsonShortcut {
    private static final Set<String> ANNOTATIONS = Set.of(
            "$schema",
            "$id",
            "$comment",
            "$defs",
            "definitions",
            "title",
            "description",
            "default",
            "examples",
            "format");

    private JsonShortcut() {}

    /** Returns a thread-safe test that is true only for values that are valid in every draft. */
    static Predicate<JsonNode> of(JsonNode schema) {
        if (!schema.isObject()) {
            return value -> schema.isMissingNode() || schema.booleanValue();
        }
        List<Predicate<JsonNode>> checks = new ArrayList<>();
        for (Map.Entry<String, JsonNode> keyword : schema.properties()) {
            JsonNode argument = keyword.getValue();
            switch (keyword.getKey()) {
                case "type" -> checks.add(types(argument));
                case "required" -> checks.add(required(argument));
                case "items" -> checks.add(items(of(argument)));
                case "enum" -> {
                    Set<String> allowed = strings(argument);
                    checks.add(value -> value.isTextual() && allowed.contains(value.textValue()));
                }
                case "minimum" -> checks.add(value -> isOrdered(argument, value));
                case "maximum" -> checks.add(value -> isOrdered(value, argument));
                case "properties", "additionalProperties" -> {}
                default -> {
                    if (!ANNOTATIONS.contains(keyword.getKey())) {
                        return value -> false;
                    }
                }
            }
        }
        if (schema.has("properties") || schema.has("additionalProperties")) {
            checks.add(properties(schema.path("properties"), of(schema.path("additionalProperties"))));
        }
        return checks.stream().reduce(Predicate::and).orElse(value -> true);
    }

    private static Predicate<JsonNode> types(JsonNode names) {
        Set<String> types = names.isTextual() ? Set.of(names.textValue()) : strings(names);
        return value -> switch (value.getNodeType()) {
            case STRING -> types.contains("string");
            case NUMBER -> types.contains("number") || (value.isIntegralNumber() && types.contains("integer"));
            case BOOLEAN -> types.contains("boolean");
            case OBJECT -> types.contains("object");
            case ARRAY -> types.contains("array");
            case NULL -> types.contains("null");
            default -> false;
        };
    }

    private static Predicate<JsonNode> required(JsonNode argument) {
        String[] names = argument.valueStream().map(JsonNode::asText).distinct().toArray(String[]::new);
        return value -> {
            for (String name : names) {
                if (!value.has(name)) {
                    return !value.isObject();
                }
            }
            return true;
        };
    }

    private static Predicate<JsonNode> items(Predicate<JsonNode> item) {
        return value -> !value.isArray() || value.valueStream().allMatch(item);
    }

    private static Predicate<JsonNode> properties(JsonNode declared, Predicate<JsonNode> additional) {
        Map<String, Predicate<JsonNode>> byName = new HashMap<>();
        declared.forEachEntry((name, schema) -> byName.put(name, of(schema)));
        return value -> {
            for (Map.Entry<String, JsonNode> property : value.properties()) {
                if (!byName.getOrDefault(property.getKey(), additional).test(property.getValue())) {
                    return false;
                }
            }
            return true;
        };
    }

    /** Rounding preserves a strict order, but can make different numbers equal. */
    private static boolean isOrdered(JsonNode low, JsonNode high) {
        return isShort(low) && isShort(high) && (low.doubleValue() < high.doubleValue() || low.equals(high));
    }

    private static boolean isShort(JsonNode number) {
        return number.isNumber() && JsonTrees.weight(number) <= 10;
    }

    private static Set<String> strings(JsonNode array) {
        Set<String> strings = new HashSet<>();
        for (int i = 0; i < array.size(); i++) {
            if (array.path(i).isTextual()) {
                strings.add(array.path(i).textValue());
            }
        }
        return strings;
    }
}
