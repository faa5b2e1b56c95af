package io.braid.broker.schema;

import com.networknt.schema.regex.RegularExpression;
import io.braid.broker.pattern.ClientPattern;
import java.io.UncheckedIOException;
import java.util.regex.Pattern;

/** A JSON Schema pattern. Callers must {@link #charge} a string before they match it. Immutable. */
abstract class JsonPattern implements RegularExpression {
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:u(\\p{XDigit}{4})|.)");
    private static final Pattern CLASS = Pattern.compile("\\[[^]]*]");
    /** Matches the patterns, such as {@code ^.{0,999}$}, that have few active states however large their program is. */
    private static final Pattern ONE_REPETITION = Pattern.compile("\\^[^(|*+?{]*+[*+?{]?[^(|*+?{]*+");

    private final int instructions;

    private JsonPattern(int instructions) {
        this.instructions = instructions;
    }

    static JsonPattern compile(String regex) throws SchemaException {
        try {
            String re2 = ESCAPE.matcher(regex).replaceAll(escape -> escape.group(1) == null ? "$0" : "\\\\x{$1}");
            if (LookaroundPattern.isNeededFor(re2)) {
                return withLookaround(new LookaroundPattern(re2));
            }
            ClientPattern pattern = ClientPattern.compile(re2);
            String operators =
                    CLASS.matcher(ESCAPE.matcher(regex).replaceAll("x")).replaceAll("x");
            int states = ONE_REPETITION.matcher(operators).matches() ? operators.length() : pattern.instructions();
            return linear(pattern, 1 + states / 8);
        } catch (IllegalArgumentException e) {
            throw new SchemaException(
                    "the pattern %s is not supported (%s); use RE2 syntax and lookaround, without backreferences"
                            .formatted(SchemaException.shorten(regex, 100), e.getMessage()),
                    e);
        }
    }

    int instructions() {
        return instructions;
    }

    /** Spends the steps that matching a string needs. */
    abstract void charge(String value, WorkBudget budget) throws SchemaException;

    private static JsonPattern linear(ClientPattern pattern, int stepsPerChar) {
        return new JsonPattern(pattern.instructions()) {
            @Override
            void charge(String value, WorkBudget budget) throws SchemaException {
                budget.spend((1L + value.length()) * stepsPerChar);
            }

            @Override
            public boolean matches(String value) {
                return pattern.occursIn(value);
            }
        };
    }

    /** Measures the cost with a trial run, because the validator passes no budget to its patterns. */
    private static JsonPattern withLookaround(LookaroundPattern pattern) {
        return new JsonPattern(pattern.instructions()) {
            @Override
            void charge(String value, WorkBudget budget) throws SchemaException {
                pattern.occursIn(value, budget);
            }

            @Override
            public boolean matches(String value) {
                try {
                    return pattern.occursIn(value, new WorkBudget(Long.MAX_VALUE));
                } catch (SchemaException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
    }
}
