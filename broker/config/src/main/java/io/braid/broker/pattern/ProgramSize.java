package io.braid.broker.pattern;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Computes an upper bound on the size of the program that RE2/J compiles from a pattern, without recursion. It splits every valid
 * pattern into the same tokens as RE2/J. The result for an invalid pattern is arbitrary, because RE2/J rejects that pattern before it
 * expands anything. Used once, by one thread.
 */
final class ProgramSize {
    /** A counted repetition. RE2/J treats any other form, such as {@code {,5}} or {@code {05}}, as literal text. */
    private static final Pattern REPETITION = Pattern.compile("\\{(0|[1-9][0-9]{0,3})(,(0|[1-9][0-9]{0,3})?)?}");

    /** RE2/J loops forever when it folds the case of these Cyrillic letters, which are newer than its tables. */
    static final int FIRST_UNFOLDABLE = 0x1C80;

    static final int LAST_UNFOLDABLE = 0x1C88;

    /**
     * RE2/J case-folds a range one character at a time up to this code point, unless the range covers everything from
     * 'A' to this code point.
     */
    private static final int LAST_FOLDED = 0x1044F;

    private static final int MAX_FOLDED_CHARACTERS = 1 << 18;

    /** Represents an escape such as {@code \d}, which cannot start a range. */
    private static final int CLASS = -1;

    private static final Size NOTHING = new Size(0, 0);
    private static final Size CHARACTER = new Size(1, 0);
    private static final Size BRANCH = new Size(1, 1);

    /** @param branches the instructions that consume no input */
    record Size(long instructions, long branches) {
        Size {
            if (instructions > ClientPattern.MAX_INSTRUCTIONS) {
                throw tooLarge(ClientPattern.MAX_INSTRUCTIONS + " instructions");
            }
            if (branches > ClientPattern.MAX_BRANCHES) {
                throw tooLarge(ClientPattern.MAX_BRANCHES + " branches");
            }
        }

        private static IllegalArgumentException tooLarge(String limit) {
            return new IllegalArgumentException(
                    "the pattern compiles to more than " + limit + "; use fewer or smaller repetitions");
        }

        Size plus(Size other) {
            return new Size(instructions + other.instructions, branches + other.branches);
        }

        Size times(int factor) {
            return new Size(instructions * factor, branches * factor);
        }
    }

    /** An open group, or the entire pattern. */
    private static final class Group {
        private Size closed;
        /** The size of the last atom, to which a following repetition applies; null at the start of an alternative. */
        private Size last;

        Group(Size overhead) {
            closed = overhead;
        }

        void add(Size atom) {
            closed = last == null ? closed : closed.plus(last);
            last = atom;
        }

        /** An empty alternative compiles to one instruction. */
        Size total() {
            return closed.plus(last == null ? BRANCH : last);
        }
    }

    private final String regex;
    private final Deque<Group> outer = new ArrayDeque<>();
    /** Every program has one instruction for failure and one for a match. */
    private Group group = new Group(CHARACTER.times(2));

    private int at;
    /** Whether the flag {@code i} has appeared. It stays set after the flag's scope ends, which is conservative. */
    private boolean ignoresCase;

    private long foldedCharacters;

    private ProgramSize(String regex) {
        this.regex = regex;
    }

    /** @throws IllegalArgumentException if the pattern exceeds a limit of {@link ClientPattern} */
    static Size of(String regex) {
        ProgramSize scan = new ProgramSize(regex);
        while (scan.at < regex.length()) {
            scan.token();
        }
        return scan.group.total();
    }

    private void token() {
        if (accept("(")) {
            openGroup();
        } else if (!outer.isEmpty() && accept(")")) {
            Size inner = group.total();
            group = outer.pop();
            group.add(inner);
        } else if (accept("|")) {
            group = new Group(group.total().plus(BRANCH));
        } else if (accept("*")) {
            repeat(1, 2);
        } else if (accept("+") || accept("?")) {
            repeat(1, 1);
        } else if (accept("[")) {
            characterClass();
        } else if (accept("\\Q")) {
            while (at < regex.length() && !accept("\\E")) {
                literal(codePoint());
            }
        } else if (accept("^") || accept("$") || accept("\\A") || accept("\\z") || accept("\\b") || accept("\\B")) {
            group.add(BRANCH);
        } else if (!countedRepetition()) {
            literal(character());
        }
    }

    private void openGroup() {
        Size overhead = BRANCH.times(2);
        if (accept("?P<") || accept("?<")) {
            skipPast(">");
        } else if (accept("?")) {
            while (at < regex.length() && "imsU-".indexOf(regex.charAt(at)) >= 0) {
                ignoresCase |= regex.charAt(at++) == 'i';
            }
            if (!accept(":")) {
                accept(")");
                return; // only flags: a repetition that follows applies to the operand before them
            }
            overhead = NOTHING;
        }
        outer.push(group);
        group = new Group(overhead);
    }

    private boolean countedRepetition() {
        if (regex.charAt(at) != '{') {
            return false;
        }
        Matcher counts = REPETITION.matcher(regex).region(at, regex.length());
        if (!counts.lookingAt()) {
            return false;
        }
        at = counts.end();
        int min = Integer.parseInt(counts.group(1));
        if (counts.group(2) != null && counts.group(3) == null) {
            repeat(Math.max(1, min), 2);
        } else {
            int max = counts.group(3) == null ? min : Integer.parseInt(counts.group(3));
            repeat(Math.max(1, max), max == 0 ? 1 : Math.max(0, max - min));
        }
        return true;
    }

    private void repeat(int copies, int branches) {
        accept("?"); // non-greedy
        if (group.last != null) {
            group.last = group.last.times(copies).plus(BRANCH.times(branches));
        }
    }

    private void literal(int character) {
        checkFolding(character, character);
        group.add(CHARACTER);
    }

    private void characterClass() {
        accept("^");
        for (boolean first = true; at < regex.length() && (first || !accept("]")); first = false) {
            if (regex.startsWith("[:", at) && regex.indexOf(":]", at) >= 0) {
                skipPast(":]");
            } else {
                int low = character();
                boolean range = low != CLASS && !regex.startsWith("-]", at) && accept("-");
                checkFolding(low, range ? character() : low);
            }
        }
        group.add(CHARACTER);
    }

    /** Reads a character or an escape and returns its code point, {@link #CLASS}, or 0 for {@code \n} and the like. */
    private int character() {
        if (!accept("\\")) {
            return codePoint();
        }
        if (accept("p{") || accept("P{")) {
            skipPast("}");
            return CLASS;
        }
        if (accept("x{")) {
            int value = digits(16, regex.length());
            accept("}");
            return value;
        }
        if (accept("x")) {
            return digits(16, 2);
        }
        if (at < regex.length() && regex.charAt(at) >= '0' && regex.charAt(at) <= '7') {
            return digits(8, 3);
        }
        int escaped = codePoint();
        if (escaped == 'p' || escaped == 'P') {
            codePoint();
        }
        if ("pPdDsSwW".indexOf(escaped) >= 0) {
            return CLASS;
        }
        return "afnrtv".indexOf(escaped) >= 0 ? 0 : escaped;
    }

    private int digits(int radix, int maxDigits) {
        int value = 0;
        for (int i = 0; i < maxDigits && at < regex.length() && regex.charAt(at) < 0x80; i++, at++) {
            int digit = Character.digit(regex.charAt(at), radix);
            if (digit < 0) {
                break;
            }
            value = Math.min(Character.MAX_CODE_POINT, value * radix + digit);
        }
        return value;
    }

    private void checkFolding(int low, int high) {
        if (!ignoresCase || (low <= 'A' && high >= LAST_FOLDED)) {
            return;
        }
        if (low <= LAST_UNFOLDABLE && high >= FIRST_UNFOLDABLE) {
            throw new IllegalArgumentException("the characters U+1C80 to U+1C88 cannot be used with the flag i");
        }
        foldedCharacters += Math.max(0, Math.min(high, LAST_FOLDED) - low);
        if (foldedCharacters > MAX_FOLDED_CHARACTERS) {
            throw new IllegalArgumentException(
                    "the case-insensitive ranges contain more than " + MAX_FOLDED_CHARACTERS + " characters");
        }
    }

    private int codePoint() {
        if (at == regex.length()) {
            return 0;
        }
        int codePoint = regex.codePointAt(at);
        at += Character.charCount(codePoint);
        return codePoint;
    }

    private boolean accept(String token) {
        boolean found = regex.startsWith(token, at);
        at += found ? token.length() : 0;
        return found;
    }

    private void skipPast(String token) {
        int found = regex.indexOf(token, at);
        at = found < 0 ? regex.length() : found + token.length();
    }
}
