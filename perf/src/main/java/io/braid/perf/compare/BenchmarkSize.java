package io.braid.perf.compare;

import io.braid.perf.measure.DataFile;
import io.braid.perf.measure.Sample;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** The size of a comparison: one column of sizes.txt. Immutable. */
record BenchmarkSize(Map<String, String> variables) {
    /** The size of the published comparison. */
    static final BenchmarkSize FULL = column(1);

    static final BenchmarkSize QUICK = column(2);

    /** The regression check, which takes about ten minutes. */
    static final BenchmarkSize REGRESSION = column(3);

    /** A smoke test whose results are meaningless. */
    static final BenchmarkSize TINY = column(4);

    private static final int MIN_SECONDS_AFTER_KILL = 20;
    private static final Pattern EXPRESSION = Pattern.compile("\\{(.*?)}");

    private static BenchmarkSize column(int index) {
        Map<String, String> values = new HashMap<>();
        DataFile.read(BenchmarkSize.class, "sizes.txt")
                .get("sizes")
                .forEach(row -> values.put(row.get(0), row.get(index)));
        return new BenchmarkSize(values).withSeconds(Integer.parseInt(values.get("seconds")));
    }

    int get(String variable) {
        return Integer.parseInt(variables.get(variable));
    }

    BenchmarkSize withSeconds(int seconds) {
        Map<String, String> changed = new HashMap<>(variables);
        changed.put("seconds", Integer.toString(seconds));
        changed.put("afterKill", Integer.toString(Math.max(MIN_SECONDS_AFTER_KILL, seconds)));
        return new BenchmarkSize(changed);
    }

    /** Replaces each expression in braces, such as {@code gb*seconds/2}, with its value. */
    String expand(String template) {
        return EXPRESSION.matcher(template).replaceAll(found -> evaluate(found.group(1)));
    }

    /** Like {@link #expand}, with thousands separators. */
    String expandTitle(String template) {
        return EXPRESSION
                .matcher(template)
                .replaceAll(found -> Sample.number(Double.parseDouble(evaluate(found.group(1)))));
    }

    private String evaluate(String expression) {
        int operator = Math.max(expression.lastIndexOf('*'), expression.lastIndexOf('/'));
        if (operator < 0) {
            return variables.getOrDefault(expression, expression);
        }
        String left = evaluate(expression.substring(0, operator));
        double right = Double.parseDouble(evaluate(expression.substring(operator + 1)));
        double value = expression.charAt(operator) == '*'
                ? Double.parseDouble(left) * right
                : Double.parseDouble(left) / right;
        return left.contains(".") ? Double.toString(value) : Long.toString((long) value);
    }
}
