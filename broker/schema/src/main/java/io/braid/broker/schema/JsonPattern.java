package io.braid.broker.schema;

import com.networknt.schema.regex.RegularExpression;
import io.braid.broker.pattern.ClientPattern;
import java.util.regex.Pattern;

/** A JSON Schema pattern, which RE2/J matches in linear time. Immutable. */
record JsonPattern(ClientPattern pattern, int stepsPerChar) implements RegularExpression {
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:u(\\p{XDigit}{4})|.)");
    private static final Pattern CLASS = Pattern.compile("\\[[^]]*]");
    /** Matches the patterns, such as {@code ^.{0,999}$}, that have few active states however large their program is. */
    private static final Pattern ONE_REPETITION = Pattern.compile("\\^[^(|*+?{]*+[*+?{]?[^(|*+?{]*+");

    static JsonPattern compile(String regex) throws SchemaException {
        try {
            ClientPattern pattern = ClientPattern.compile(
                    ESCAPE.matcher(regex).replaceAll(escape -> escape.group(1) == null ? "$0" : "\\\\x{$1}"));
            String operators =
                    CLASS.matcher(ESCAPE.matcher(regex).replaceAll("x")).replaceAll("x");
            int states = ONE_REPETITION.matcher(operators).matches() ? operators.length() : pattern.instructions();
            return new JsonPattern(pattern, 1 + states / 8);
        } catch (IllegalArgumentException e) {
            throw new SchemaException(
                    "the pattern %s is not supported (%s); use RE2 syntax, without lookaround or backreferences"
                            .formatted(SchemaException.shorten(regex, 100), e.getMessage()),
                    e);
        }
    }

    @Override
    public boolean matches(String value) {
        return pattern.occursIn(value);
    }
}
