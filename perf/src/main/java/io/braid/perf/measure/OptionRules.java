package io.braid.perf.measure;

import java.lang.reflect.AnnotatedElement;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.OptionSpec;

/** Checks an option against its {@link Range} or {@link OneOf}. Pure. */
final class OptionRules {
    private OptionRules() {}

    /** Describes the first invalid value of a parsed option. */
    static Optional<String> problem(OptionSpec option) {
        for (Object value : values(option.getValue())) {
            String rule = brokenRule((AnnotatedElement) option.userObject(), value);
            if (!rule.isEmpty()) {
                return Optional.of(option.longestName() + " must be " + rule + ", but is " + value);
            }
        }
        return Optional.empty();
    }

    private static Collection<?> values(Object parsed) {
        if (parsed instanceof Optional<?> optional) {
            return optional.stream().toList();
        }
        return parsed instanceof Collection<?> all ? all : Collections.singleton(parsed);
    }

    private static String brokenRule(AnnotatedElement field, Object value) {
        if (!(value instanceof Number number)) {
            OneOf names = field.getAnnotation(OneOf.class);
            boolean allowed = names == null || List.of(names.value()).contains(value);
            return allowed ? "" : "one of " + String.join(", ", names.value());
        }
        Range range = field.getAnnotation(Range.class);
        if (range == null) {
            return number.doubleValue() > 0 ? "" : "positive";
        }
        if (number.doubleValue() >= (double) range.min() && number.doubleValue() <= (double) range.max()) {
            return "";
        }
        return range.max() == Long.MAX_VALUE ? "at least " + range.min() : "from " + range.min() + " to " + range.max();
    }
}
