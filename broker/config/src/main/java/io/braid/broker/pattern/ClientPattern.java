package io.braid.broker.pattern;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

/**
 * A regular expression from a client, in RE2 syntax. RE2/J matches in linear time, but does not limit the memory or stack that a
 * pattern needs, so this class checks both before it compiles the pattern. Immutable.
 */
public final class ClientPattern {
    /** Maximum length of a pattern, in characters. */
    public static final int MAX_LENGTH = 4_096;

    /** Maximum size of the compiled program, in which counted repetitions are expanded. */
    public static final int MAX_INSTRUCTIONS = 10_000;

    /** Maximum number of instructions that consume no input, such as branches. RE2/J follows them recursively. */
    public static final int MAX_BRANCHES = 2_500;

    private final Pattern pattern;

    private ClientPattern(Pattern pattern) {
        this.pattern = pattern;
    }

    /**
     * Compiles a pattern.
     *
     * @throws IllegalArgumentException if the pattern is invalid or exceeds a limit; the message gives the reason
     */
    public static ClientPattern compile(String regex) {
        if (regex.length() > MAX_LENGTH) {
            throw new IllegalArgumentException(
                    "the pattern has " + regex.length() + " characters; the limit is " + MAX_LENGTH);
        }
        ProgramSize.of(regex);
        try {
            return new ClientPattern(Pattern.compile(regex));
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** Returns whether the entire string matches. */
    public boolean matches(String input) {
        return pattern.matches(input);
    }

    /** Returns whether any part of the string matches. */
    public boolean occursIn(String input) {
        return pattern.matcher(input).find();
    }

    public int instructions() {
        return pattern.programSize();
    }
}
