package io.braid.broker.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.Error;
import com.networknt.schema.ExecutionConfig;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.i18n.DefaultMessageSource;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.NodePath;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;

/**
 * One validation of a JSON value. It charges every keyword to a budget, and keeps one error for each open alternative,
 * so that time and memory are bounded for any schema. Confined to one thread.
 */
final class JsonEvaluation extends ExecutionContext {
    private static final ExecutionConfig CONFIG =
            ExecutionConfig.builder().formatAssertionsEnabled(false).build();
    private static final int MAX_NESTED_SCHEMAS = 5 * SchemaLimits.MAX_DEPTH;
    /** Prefers the alternative that matched furthest. A wrong constant usually marks an unintended alternative. */
    private static final Comparator<Error> RELEVANCE = Comparator.<Error, Boolean>comparing(
                    error -> "oneOf.indexes".equals(error.getMessageKey()))
            .thenComparing(error -> !"oneOf".equals(error.getKeyword()))
            .thenComparing(error -> !"const".equals(error.getKeyword()))
            .thenComparingInt(error -> error.getInstanceLocation().getNameCount())
            .thenComparing(error -> !"type".equals(error.getKeyword()));

    private final WorkBudget budget;
    private final WorkBudget annotations = new WorkBudget(SchemaLimits.MAX_JSON_TOKENS);

    private JsonEvaluation(WorkBudget budget) {
        super(CONFIG);
        this.budget = budget;
    }

    static void validate(Schema schema, JsonNode value, WorkBudget budget) throws SchemaException {
        List<Error> errors = run(schema, value, budget);
        if (!errors.isEmpty()) {
            SchemaException failure = new SchemaException(errors.get(0).getMessage());
            for (NodePath at = errors.get(0).getInstanceLocation(); at.getParent() != null; at = at.getParent()) {
                failure = at.getElement(-1) instanceof Integer index
                        ? failure.inElement(index)
                        : failure.inField(at.getName(-1));
            }
            throw failure;
        }
    }

    static boolean accepts(Schema schema, JsonNode value, WorkBudget budget) {
        return run(schema, value, budget).isEmpty();
    }

    /** Throws an unchecked exception at a limit, which {@link SchemaFormat#guard} unwraps. */
    private static List<Error> run(Schema schema, JsonNode value, WorkBudget budget) {
        JsonEvaluation evaluation = new JsonEvaluation(budget);
        schema.validate(evaluation, value);
        return evaluation.getErrors();
    }

    /** Formats an error in English, with short arguments. */
    static String message(String key, Supplier<String> fallback, Locale unused, Object... arguments) {
        Object[] shortened = Arrays.stream(arguments == null ? new Object[0] : arguments)
                .map(argument -> SchemaException.shorten(String.valueOf(argument), 200))
                .toArray();
        return DefaultMessageSource.getInstance().getMessage(key, fallback, Locale.ROOT, shortened);
    }

    /** Returns the steps needed to put the elements into a hash set, including collisions. */
    static long hashingSteps(JsonNode elements) {
        Map<Integer, Integer> counts = new HashMap<>();
        long steps = 0;
        for (JsonNode element : elements) {
            steps += counts.merge(element.hashCode(), 1, Integer::sum) * JsonTrees.weight(element);
        }
        return steps;
    }

    @Override
    public void addError(Error error) {
        if (getErrors().isEmpty()) {
            super.addError(error);
        }
    }

    private void charge(Metered keyword, JsonNode node, NodePath at) throws SchemaException {
        if (getEvaluationSchema().size() > MAX_NESTED_SCHEMAS) {
            throw new SchemaException("the check nests more than " + MAX_NESTED_SCHEMAS
                    + " schemas; remove any $ref that leads back to itself");
        }
        budget.spend(keyword.steps() + keyword.stepsFor(node));
        for (JsonPattern pattern : keyword.patterns()) {
            if (!keyword.name().equals("pattern")) {
                for (Map.Entry<String, JsonNode> property : node.properties()) {
                    pattern.charge(property.getKey(), budget);
                }
            } else if (node.isTextual()) {
                pattern.charge(node.textValue(), budget);
            }
        }
        if (isUnevaluatedPropertiesPresent() || isUnevaluatedItemsPresent()) {
            // The library now retains the evaluated children of each value, and searches them repeatedly.
            annotations.spend(node.isContainerNode() ? 2 + node.size() / 4 : 0);
            budget.spend((1L + node.size())
                    * getAnnotations().asMap().getOrDefault(at, List.of()).size());
        }
    }

    /** A keyword of a compiled schema, with its fixed cost and its patterns. */
    record Metered(String name, KeywordValidator validator, long steps, List<JsonPattern> patterns)
            implements KeywordValidator {
        @Override
        public void validate(ExecutionContext context, JsonNode node, JsonNode root, NodePath at) {
            if (!context.getErrors().isEmpty()) {
                return; // the current alternative has already failed
            } else if (node instanceof ObjectNode && name.equals("uniqueItems")) {
                return; // the library would compare the values of the properties
            }
            try {
                ((JsonEvaluation) context).charge(this, node, at);
            } catch (SchemaException e) {
                throw new UncheckedIOException(e);
            }
            if (node instanceof ObjectNode && name.equals("propertyNames") && node.size() > 1) {
                // The library would collect an error for every name.
                node.fieldNames()
                        .forEachRemaining(key -> validate(
                                context, JsonNodeFactory.instance.objectNode().putNull(key), root, at));
            } else {
                validator.validate(context, node, root, at);
            }
            List<Error> errors = context.getErrors();
            if (errors.size() > 1) {
                errors.set(0, Collections.max(errors, RELEVANCE));
                errors.subList(1, errors.size()).clear();
            }
        }

        private long stepsFor(JsonNode node) {
            if (name.equals("type")) { // the most frequent keyword
                return node instanceof DecimalNode ? JsonTrees.weight(node) : 0;
            }
            return switch (name) {
                case "properties", "required", "$ref", "allOf", "anyOf", "oneOf" -> 0;
                case "uniqueItems" -> hashingSteps(node);
                case "enum", "const" -> steps * JsonTrees.weight(node);
                case "multipleOf" -> node.isNumber() ? 10 * steps * JsonTrees.weight(node) : 0;
                case "pattern" -> 0;
                case "patternProperties", "additionalProperties" -> patterns.isEmpty() ? node.size() : 0;
                default -> node.isContainerNode() ? node.size() : JsonTrees.weight(node);
            };
        }

        @Override
        public String getKeyword() {
            return name;
        }

        @Override
        public SchemaLocation getSchemaLocation() {
            return validator.getSchemaLocation();
        }
    }
}
