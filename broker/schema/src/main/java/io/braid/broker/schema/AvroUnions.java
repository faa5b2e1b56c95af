package io.braid.broker.schema;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.avro.Schema;

/**
 * The rules by which JSON selects the branch of a union. In order of precedence, these are a marked wrapper such as
 * <code>{"&#64;long":1}</code>, the first branch that accepts the plain value, and a wrapper such as {@code {"long":1}}.
 * Stateless.
 */
final class AvroUnions {
    private static final String MARK = "@";

    private AvroUnions() {}

    /** Returns whether a union has several branches besides null. */
    static boolean hasChoice(Schema union) {
        return union.getTypes().size() > (union.getIndexNamed("null") == null ? 1 : 2);
    }

    /** Returns the index of the branch that a marked wrapper names. */
    static Optional<Integer> marked(Schema union, JsonNode json) {
        return onlyKey(json)
                .filter(key -> key.startsWith(MARK) && hasChoice(union))
                .map(key -> union.getIndexNamed(key.substring(MARK.length())));
    }

    static Optional<String> onlyKey(JsonNode json) {
        return json.isObject() && json.size() == 1
                ? Optional.of(json.fieldNames().next())
                : Optional.empty();
    }

    /** Tries the branches last that would round a number, make 1.0 an integer, or read an ordinary word as base64. */
    static Comparator<Schema> order(Schema union, JsonNode json) {
        boolean floating = json.isFloatingPointNumber()
                && ((union.getIndexNamed("double") != null && isPrintedAs(json.doubleValue(), json))
                        || (union.getIndexNamed("float") != null && isPrintedAs(json.floatValue(), json)));
        return Comparator.comparingInt(branch -> switch (branch.getType()) {
            case INT, LONG -> floating ? 3 : 0;
            case FLOAT -> 2;
            case DOUBLE, BYTES, FIXED -> 1;
            default -> 0;
        });
    }

    private static boolean isPrintedAs(Number number, JsonNode json) {
        return Double.isFinite(number.doubleValue())
                && new BigDecimal(number.toString()).compareTo(json.decimalValue()) == 0;
    }

    /** Returns the key of the wrapper that a decoded value needs, or empty if the plain value identifies its branch. */
    static Optional<String> wrapper(Schema union, Schema branch, Supplier<String> plain, WorkBudget budget) {
        String name = branch.getFullName();
        try {
            budget.spend(union.getTypes().size());
            if (!isAmbiguous(union, branch, plain, budget)) {
                return Optional.empty();
            }
            boolean readAsValue = union.getTypes().stream().anyMatch(other -> acceptsKey(other, name));
            return Optional.of(readAsValue ? MARK + name : name);
        } catch (IOException | IllegalArgumentException e) { // the value is too large to compare
            return Optional.of(MARK + name);
        }
    }

    private static boolean isAmbiguous(Schema union, Schema branch, Supplier<String> plain, WorkBudget budget)
            throws IOException {
        List<Schema> similar = union.getTypes().stream()
                .filter(other -> mayAccept(other, branch))
                .toList();
        if (similar.size() <= 1 && branch.getType() != Schema.Type.MAP) {
            return false;
        }
        String text = plain.get();
        budget.spend(text.length() / 16);
        if (similar.size() == 1 && !text.startsWith("{\"" + MARK)) {
            return false;
        }
        JsonNode json = JsonTrees.withSignedZeros(text, false);
        boolean precedes = true;
        for (Schema other : similar.stream().sorted(order(union, json)).toList()) {
            if (other.getFullName().equals(branch.getFullName())) {
                precedes = false;
            } else if ((precedes || areTwins(other, branch)) && AvroEncoder.accepts(other, json, budget)) {
                return true;
            }
        }
        return marked(union, json).isPresent();
    }

    /** Detects similar records with the same field names. Readers need the name of the first such type too. */
    private static boolean areTwins(Schema one, Schema other) {
        return one.getType() == Schema.Type.RECORD
                && other.getType() == Schema.Type.RECORD
                && one.getFields().size() == other.getFields().size();
    }

    /** Returns false if the schemas alone prove that the reader cannot be confused with the written branch. */
    private static boolean mayAccept(Schema reader, Schema written) {
        boolean readsObjects = reader.getType() == Schema.Type.RECORD || reader.getType() == Schema.Type.MAP;
        return switch (written.getType()) {
            case NULL, BOOLEAN, ARRAY -> false;
            case MAP -> readsObjects;
            case RECORD ->
                readsObjects && written.getFields().stream().allMatch(field -> acceptsKey(reader, field.name()));
            default -> !readsObjects;
        };
    }

    private static boolean acceptsKey(Schema schema, String key) {
        return schema.getType() == Schema.Type.MAP
                || (schema.getType() == Schema.Type.RECORD && schema.getField(key) != null);
    }
}
