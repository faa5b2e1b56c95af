package io.braid.broker.schema.filter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.NullNode;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;

/** The operations of an expression on one record. Each one is charged to a budget of steps. Used by one thread. */
final class Evaluation {
    static final JsonNode NULL = NullNode.getInstance();
    static final Pattern NUMBER = Pattern.compile("-?\\d{1,100}+(?:\\.\\d{1,100}+)?(?:[eE][+-]?\\d{1,4}+)?");

    private static final int MAX_STEPS = 2_000_000;
    private static final int CHARS_PER_STEP = 64;

    private final FieldFilter.Input record;
    private final Map<String, JsonNode> fields = new HashMap<>();
    private long steps;

    Evaluation(FieldFilter.Input record) {
        this.record = record;
    }

    private void charge(long cost) {
        steps += cost;
        if (steps > MAX_STEPS) {
            throw new EvaluationException("the expression needs more than " + MAX_STEPS + " steps");
        }
    }

    JsonNode apply(Expressions.Term term, JsonNode current) {
        charge(1);
        JsonNode result = term.apply(this, current);
        return result.isMissingNode() ? NULL : result;
    }

    JsonNode recordField(String name) {
        return fields.computeIfAbsent(name, unused -> RecordFields.read(record, name));
    }

    static boolean isTrue(JsonNode result) {
        JsonNode node = RecordFields.typed(result);
        return switch (node.getNodeType()) {
            case STRING -> !node.textValue().isEmpty();
            case ARRAY, OBJECT -> !node.isEmpty();
            default -> node.isNumber() || node.booleanValue();
        };
    }

    static String type(JsonNode node) {
        return RecordFields.typed(node).getNodeType().name().toLowerCase(Locale.ROOT);
    }

    boolean equal(JsonNode left, JsonNode right) {
        charge(1);
        if (left.isContainerNode()) {
            return left.getNodeType() == right.getNodeType()
                    && left.size() == right.size()
                    && equalMembers(left, right);
        }
        if (left.isNumber() || right.isNumber()) {
            JsonNode one = toNumber(left);
            JsonNode other = toNumber(right);
            return one.isNumber() && other.isNumber() && one.decimalValue().compareTo(other.decimalValue()) == 0;
        }
        return (left.isTextual() && right.isTextual())
                ? text(left).equals(text(right))
                : RecordFields.typed(left).equals(RecordFields.typed(right));
    }

    private boolean equalMembers(JsonNode left, JsonNode right) {
        for (int i = 0; left.isArray() && i < left.size(); i++) {
            if (!equal(left.get(i), right.get(i))) {
                return false;
            }
        }
        return left.properties().stream().allMatch(member -> equal(member.getValue(), right.path(member.getKey())));
    }

    JsonNode order(JsonNode left, JsonNode right, IntPredicate wanted) {
        if (left.isNull() || right.isNull()) {
            return NULL;
        }
        if (left.isTextual() && right.isTextual()) {
            return BooleanNode.valueOf(wanted.test(text(left).compareTo(text(right))));
        }
        JsonNode one = toNumber(left);
        JsonNode other = toNumber(right);
        if (one.isNull() || other.isNull()) {
            throw new EvaluationException("cannot compare the types " + type(left) + " and " + type(right));
        }
        return BooleanNode.valueOf(wanted.test(one.decimalValue().compareTo(other.decimalValue())));
    }

    /** Accepts strings, because headers, text keys and Protobuf's 64-bit integers are strings in JSON. */
    JsonNode toNumber(JsonNode given) {
        JsonNode node = RecordFields.typed(given);
        if (node.isNumber()) {
            charge(node.decimalValue().precision() / 4);
            return node;
        }
        if (!node.isTextual()) {
            return NULL;
        }
        charge(Math.min(node.textValue().length(), CHARS_PER_STEP));
        return NUMBER.matcher(node.textValue()).matches()
                ? DecimalNode.valueOf(new BigDecimal(node.textValue()))
                : NULL;
    }

    String text(JsonNode node) {
        if (!node.isTextual()) {
            throw new EvaluationException("a function requires a string, but received the type " + type(node));
        }
        charge(node.textValue().length() / CHARS_PER_STEP);
        return node.textValue();
    }

    boolean contains(JsonNode whole, JsonNode part) {
        if (whole.isArray()) {
            return whole.valueStream().anyMatch(element -> equal(element, part));
        }
        charge((long) text(whole).length() * text(part).length() / CHARS_PER_STEP); // the worst case of the search
        return whole.textValue().contains(part.textValue());
    }

    JsonNode length(JsonNode node) {
        if (node.isNull()) {
            return NULL;
        }
        return IntNode.valueOf(
                node.isContainerNode()
                        ? node.size()
                        : text(node).codePointCount(0, node.textValue().length()));
    }

    JsonNode flatten(JsonNode node) {
        if (!RecordFields.requireJson(node).isArray()) {
            return NULL;
        }
        ArrayNode flat = RecordFields.JSON.createArrayNode();
        for (JsonNode element : node) {
            charge(1L + element.size());
            if (element instanceof ArrayNode inner) {
                flat.addAll(inner);
            } else {
                flat.add(element);
            }
        }
        return flat;
    }

    /** Applies a term to each member, and omits the nulls. */
    JsonNode project(JsonNode members, Expressions.Term term) {
        ArrayNode results = RecordFields.JSON.createArrayNode();
        for (JsonNode member : members) {
            JsonNode result = apply(term, member);
            if (!result.isNull()) {
                results.add(result);
            }
        }
        return results;
    }
}
