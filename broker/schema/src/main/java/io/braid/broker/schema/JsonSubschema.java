package io.braid.broker.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.networknt.schema.Schema;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.keyword.RefValidator;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A part of a compiled JSON Schema, for comparisons. It shows only the keywords that take effect in its draft. A missing
 * part accepts every value. Immutable.
 */
final class JsonSubschema {
    /** The JSON types, with the numbers split so that no value has two types. */
    enum ValueType {
        OBJECT("object"),
        ARRAY("array"),
        STRING("string"),
        INTEGER("integer"),
        FRACTION("number"),
        BOOLEAN("boolean"),
        NULL("null");

        final String keyword;

        ValueType(String keyword) {
            this.keyword = keyword;
        }

        static ValueType of(JsonNode value) {
            if (value.isNumber()) {
                return value.canConvertToExactIntegral() ? INTEGER : FRACTION;
            }
            return valueOf(value.getNodeType().name());
        }

        boolean isIn(JsonNode types) {
            return types.asText().equals(keyword)
                    || (this == INTEGER && types.asText().equals("number"))
                    || types.valueStream().anyMatch(this::isIn);
        }
    }

    private static final Set<String> WITHOUT_EFFECT =
            Set.of("$schema", "$id", "id", "$comment", "$defs", "definitions", "format");

    private final CompiledJsonSchema document;
    private final JsonNode node;
    private final Optional<Schema> compiled;
    private final Map<String, KeywordValidator> keywords = new LinkedHashMap<>();

    JsonSubschema(CompiledJsonSchema document, JsonNode node) {
        this.document = document;
        this.node = node;
        this.compiled = node.isObject() ? document.subschema(node) : Optional.empty();
        for (KeywordValidator keyword : compiled.map(Schema::getValidators).orElse(List.of())) {
            if (!WITHOUT_EFFECT.contains(keyword.getKeyword())) {
                keywords.put(keyword.getKeyword(), ((JsonEvaluation.Metered) keyword).validator());
            }
        }
    }

    JsonNode node() {
        return node;
    }

    Set<String> keywords() {
        return keywords.keySet();
    }

    boolean has(String keyword) {
        return keywords.containsKey(keyword);
    }

    JsonNode get(String keyword) {
        return has(keyword) ? node.path(keyword) : MissingNode.getInstance();
    }

    JsonSubschema at(JsonNode part) {
        return new JsonSubschema(document, part);
    }

    JsonSubschema root() {
        return at(document.root().getSchemaNode());
    }

    /** Returns the value of a keyword as a schema, or the target of {@code $ref}. */
    JsonSubschema child(String keyword) {
        return at(
                keywords.get(keyword) instanceof RefValidator ref
                        ? ref.getSchemaRef().getSchema().getSchemaNode()
                        : get(keyword));
    }

    List<JsonSubschema> children(String keyword) {
        return get(keyword).valueStream().map(this::at).toList();
    }

    List<String> names(String keyword) {
        return get(keyword).propertyStream().map(Map.Entry::getKey).toList();
    }

    /** Returns the other schemas that every value of this one must match. */
    List<JsonSubschema> conjuncts() {
        List<JsonSubschema> all = new ArrayList<>(children("allOf"));
        if (has("$ref")) {
            all.add(child("$ref"));
        }
        return all;
    }

    /** Returns the values of {@code const} or {@code enum} that have a type, or empty without these keywords. */
    Optional<List<JsonNode>> constants(ValueType type) {
        if (has("const")) {
            return Optional.of(ValueType.of(get("const")) == type ? List.of(get("const")) : List.of());
        }
        return has("enum")
                ? Optional.of(get("enum")
                        .valueStream()
                        .filter(value -> ValueType.of(value) == type)
                        .toList())
                : Optional.empty();
    }

    boolean isFalse() {
        return node.isBoolean() && !node.booleanValue();
    }

    boolean isTrue() {
        return keywords.isEmpty() && !isFalse();
    }

    boolean accepts(JsonNode value, WorkBudget budget) {
        return compiled.map(schema -> JsonEvaluation.accepts(schema, value, budget))
                .orElse(!isFalse());
    }

    /** Returns false only if no value of the type can match. */
    boolean admits(ValueType type, WorkBudget budget) throws SchemaException {
        budget.spend(1L
                + get("type").size()
                + (get("enum").size()
                                + get("allOf").size()
                                + get("anyOf").size()
                                + get("oneOf").size())
                        / 4);
        if (isFalse()
                || (has("type") && !type.isIn(get("type")))
                || constants(type).filter(List::isEmpty).isPresent()) {
            return false;
        }
        for (JsonSubschema part : conjuncts()) {
            if (!part.admits(type, budget)) {
                return false;
            }
        }
        List<JsonSubschema> alternatives = children(has("oneOf") ? "oneOf" : "anyOf");
        for (JsonSubschema alternative : alternatives) {
            if (alternative.admits(type, budget)) {
                return true;
            }
        }
        return alternatives.isEmpty();
    }

    /** Returns all schemas that apply to a property. */
    List<JsonSubschema> property(String name, WorkBudget budget) throws SchemaException {
        List<JsonSubschema> all = new ArrayList<>();
        if (get("properties").has(name)) {
            all.add(at(get("properties").get(name)));
        }
        for (String regex : names("patternProperties")) {
            document.pattern(regex).charge(name, budget);
            if (document.pattern(regex).matches(name)) {
                all.add(at(get("patternProperties").get(regex)));
            }
        }
        return all.isEmpty() ? List.of(otherProperties()) : all;
    }

    JsonSubschema otherProperties() {
        return child(has("additionalProperties") || isComposed() ? "additionalProperties" : "unevaluatedProperties");
    }

    /** Returns whether other schemas can evaluate the same value, which affects {@code unevaluatedProperties}. */
    boolean isComposed() {
        return List.of(
                        "$ref",
                        "$dynamicRef",
                        "$recursiveRef",
                        "allOf",
                        "anyOf",
                        "oneOf",
                        "if",
                        "dependentSchemas",
                        "dependencies")
                .stream()
                .anyMatch(this::has);
    }

    JsonNode tuple() {
        return get(get("items").isArray() ? "items" : "prefixItems");
    }

    JsonSubschema item(int index) {
        return tuple().has(index)
                ? at(tuple().get(index))
                : child(get("items").isArray() ? "additionalItems" : "items");
    }

    /** Compares by identity, because equal JSON can refer to different targets. */
    @Override
    @SuppressWarnings("ReferenceEquality")
    public boolean equals(Object other) {
        return other instanceof JsonSubschema that && node == that.node;
    }

    @Override
    public int hashCode() {
        return System.identityHashCode(node);
    }
}
