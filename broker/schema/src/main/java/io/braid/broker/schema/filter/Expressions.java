package io.braid.broker.schema.filter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeType;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.smithy.jmespath.JmespathException;
import software.amazon.smithy.jmespath.JmespathExpression;
import software.amazon.smithy.jmespath.ast.AndExpression;
import software.amazon.smithy.jmespath.ast.BinaryExpression;
import software.amazon.smithy.jmespath.ast.ComparatorExpression;
import software.amazon.smithy.jmespath.ast.CurrentExpression;
import software.amazon.smithy.jmespath.ast.FieldExpression;
import software.amazon.smithy.jmespath.ast.FilterProjectionExpression;
import software.amazon.smithy.jmespath.ast.FlattenExpression;
import software.amazon.smithy.jmespath.ast.FunctionExpression;
import software.amazon.smithy.jmespath.ast.IndexExpression;
import software.amazon.smithy.jmespath.ast.LiteralExpression;
import software.amazon.smithy.jmespath.ast.NotExpression;
import software.amazon.smithy.jmespath.ast.ObjectProjectionExpression;
import software.amazon.smithy.jmespath.ast.OrExpression;
import software.amazon.smithy.jmespath.ast.ProjectionExpression;
import software.amazon.smithy.jmespath.ast.Subexpression;

/**
 * Compiles the part of JMESPath that tests data. It rejects the constructs that build data, because their results can
 * grow exponentially. Smithy parses the syntax. Stateless.
 */
final class Expressions {
    private static final int MAX_CHARS = 1000;
    private static final double MAX_EXACT_DOUBLE = 0x1p53;
    private static final String STRING = "\"(?:[^\"\\\\]|\\\\.)*+\"";

    /** Matches an operator with a bare JSON scalar, a number in backticks, or other quoted text, which stays unchanged. */
    private static final Pattern OPERAND = Pattern.compile(
            "([=<>,]\\s*+)(?:(" + Evaluation.NUMBER + ")|(true|false|null|" + STRING + "))(?![\\w.\\[])|`("
                    + Evaluation.NUMBER + ")`|" + STRING + "|'(?:[^'\\\\]|\\\\.)*+'|`(?:[^`\\\\]|\\\\.)*+`");

    /** A compiled expression. Call it through {@link Evaluation#apply}, which charges for it. */
    @FunctionalInterface
    interface Term {
        JsonNode apply(Evaluation run, JsonNode current);
    }

    @FunctionalInterface
    private interface Condition {
        boolean test(Evaluation run, JsonNode first, JsonNode second);
    }

    private Expressions() {}

    static Term compile(String text) {
        require(text.length() <= MAX_CHARS, "the expression exceeds " + MAX_CHARS + " characters");
        try {
            return compile(
                    JmespathExpression.parse(
                            OPERAND.matcher(text).replaceAll(match -> Matcher.quoteReplacement(standard(match)))),
                    true);
        } catch (JmespathException e) {
            // The position refers to the rewritten text.
            String problem = e.getMessage()
                    .replaceAll(" at line \\d+,? column \\d+", "")
                    .replaceFirst("Expected \\[.{40,}], but found", "unexpected");
            throw new IllegalArgumentException(
                    problem + "; write a condition such as value.total > 100 && value.status == 'paid'", e);
        }
    }

    /** Rewrites an operand as standard JMESPath. Numbers become strings, because the parser would round them to doubles. */
    private static String standard(MatchResult match) {
        if (match.group(2) != null) {
            return match.group(1) + "to_number('" + match.group(2) + "')";
        }
        if (match.group(3) != null) {
            return match.group(1) + "`" + match.group(3).replace("`", "\\`") + "`";
        }
        return match.group(4) == null ? match.group() : "to_number('" + match.group(4) + "')";
    }

    /** @param root whether the expression applies to the record, and not to a part of it */
    private static Term compile(JmespathExpression node, boolean root) {
        if (node instanceof LiteralExpression literal) {
            JsonNode value = RecordFields.JSON.valueToTree(literal.getValue());
            requireExact(value);
            return (run, current) -> value;
        }
        if (node instanceof FieldExpression field) {
            String name = field.getName();
            require(
                    !root || RecordFields.NAMES.contains(name),
                    "a record has no field " + name + "; write '" + name + "' for a string, or start with one of "
                            + RecordFields.NAMES);
            return (run, current) -> root
                    ? run.recordField(name)
                    : RecordFields.requireJson(current).path(name);
        }
        if (node instanceof NotExpression not) {
            Term inner = compile(not.getExpression(), root);
            return (run, current) -> BooleanNode.valueOf(!Evaluation.isTrue(run.apply(inner, current)));
        }
        if (node instanceof FunctionExpression call) {
            return function(
                    call,
                    call.getArguments().stream()
                            .map(argument -> compile(argument, root))
                            .toList());
        }
        if (node instanceof ComparatorExpression comparison) {
            return comparison(comparison, compile(comparison.getLeft(), root), compile(comparison.getRight(), root));
        }
        if (node instanceof AndExpression || node instanceof OrExpression) {
            Term left = compile(((BinaryExpression) node).getLeft(), root);
            Term right = compile(((BinaryExpression) node).getRight(), root);
            boolean decisive = node instanceof OrExpression;
            return (run, current) -> {
                JsonNode first = run.apply(left, current);
                return Evaluation.isTrue(first) == decisive ? first : run.apply(right, current);
            };
        }
        return selection(node, root);
    }

    private static Term selection(JmespathExpression node, boolean root) {
        if (node instanceof Subexpression path) {
            return then(path.getLeft(), root, compile(path.getRight(), false));
        }
        if (node instanceof FlattenExpression flatten) {
            return then(flatten.getExpression(), root, Evaluation::flatten);
        }
        if (node instanceof ObjectProjectionExpression all) {
            return then(all.getLeft(), root, each(JsonNodeType.OBJECT, compile(all.getRight(), false)));
        }
        if (node instanceof ProjectionExpression all) {
            return then(all.getLeft(), root, each(JsonNodeType.ARRAY, compile(all.getRight(), false)));
        }
        if (node instanceof FilterProjectionExpression some) {
            Term condition = compile(some.getComparison(), false);
            Term rest = compile(some.getRight(), false);
            Term selected = (run, member) ->
                    Evaluation.isTrue(run.apply(condition, member)) ? run.apply(rest, member) : Evaluation.NULL;
            return then(some.getLeft(), root, each(JsonNodeType.ARRAY, selected));
        }
        require(
                node instanceof IndexExpression || node instanceof CurrentExpression,
                "slices, multiselects and & are not supported; put a constant list in backticks, such as `[\"a\", \"b\"]`");
        require(!root, "a path must start with one of " + RecordFields.NAMES);
        if (node instanceof IndexExpression element) {
            int index = element.getIndex();
            return (run, current) -> RecordFields.requireJson(current).path(index < 0 ? current.size() + index : index);
        }
        return (run, current) -> current;
    }

    private static Term then(JmespathExpression left, boolean root, Term right) {
        // JMESPath reads !a.b as (!a).b, which never matches.
        require(
                !(left instanceof NotExpression),
                "! applies only to the first name of a path; add parentheses, as in !(value.paid)");
        Term first = compile(left, root);
        return (run, current) -> run.apply(right, run.apply(first, current));
    }

    private static Term each(JsonNodeType type, Term term) {
        return (run, current) ->
                RecordFields.requireJson(current).getNodeType() == type ? run.project(current, term) : Evaluation.NULL;
    }

    private static Term comparison(ComparatorExpression node, Term first, Term second) {
        return (run, current) -> {
            JsonNode left = run.apply(first, current);
            JsonNode right = run.apply(second, current);
            return switch (node.getComparator()) {
                case EQUAL -> BooleanNode.valueOf(run.equal(left, right));
                case NOT_EQUAL -> BooleanNode.valueOf(!run.equal(left, right));
                case LESS_THAN -> run.order(left, right, sign -> sign < 0);
                case LESS_THAN_EQUAL -> run.order(left, right, sign -> sign <= 0);
                case GREATER_THAN -> run.order(left, right, sign -> sign > 0);
                case GREATER_THAN_EQUAL -> run.order(left, right, sign -> sign >= 0);
            };
        };
    }

    private static Term function(FunctionExpression call, List<Term> arguments) {
        return switch (call.getName() + "/" + arguments.size()) {
            case "contains/2" -> condition(arguments, Evaluation::contains);
            case "starts_with/2" ->
                condition(arguments, (run, text, part) -> run.text(text).startsWith(run.text(part)));
            case "ends_with/2" ->
                condition(arguments, (run, text, part) -> run.text(text).endsWith(run.text(part)));
            case "length/1" -> (run, current) -> run.length(run.apply(arguments.get(0), current));
            case "to_number/1" -> (run, current) -> run.toNumber(run.apply(arguments.get(0), current));
            case "type/1" -> (run, current) -> TextNode.valueOf(Evaluation.type(run.apply(arguments.get(0), current)));
            default ->
                throw new IllegalArgumentException(
                        "this call of " + call.getName()
                                + " is not supported; use contains(a, b), starts_with(a, b), ends_with(a, b), length(a), to_number(a) or type(a)");
        };
    }

    /** Treats a missing field as a mismatch, because the event types of a topic have different fields. */
    private static Term condition(List<Term> arguments, Condition condition) {
        return (run, current) -> {
            JsonNode first = run.apply(arguments.get(0), current);
            return BooleanNode.valueOf(
                    !first.isNull() && condition.test(run, first, run.apply(arguments.get(1), current)));
        };
    }

    private static void requireExact(JsonNode literal) {
        require(
                Math.abs(literal.doubleValue()) < MAX_EXACT_DOUBLE,
                "a number in backticks would be rounded; put it in double quotes");
        literal.forEach(Expressions::requireExact);
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }
}
