package io.braid.broker.mqtt;

import java.util.Optional;

/** A valid topic filter. Immutable. */
record TopicFilter(String text) {
    static final int MAX_LEVELS = 128;

    TopicFilter {
        String[] levels = levels(text);
        if (text.isEmpty() || levels.length > MAX_LEVELS) {
            throw Reason.INVALID_FILTER.because(
                    "a filter needs 1 to " + MAX_LEVELS + " levels, but got '" + text + "'");
        }
        for (int i = 0; i < levels.length; i++) {
            if (hasWildcard(levels[i])
                    && !levels[i].equals("+")
                    && !(levels[i].equals("#") && i == levels.length - 1)) {
                throw Reason.INVALID_FILTER.because(
                        "a wildcard must fill a level, and # must be the last one, but got '" + text + "'");
            }
        }
    }

    static String[] levels(String text) {
        return text.split("/", -1);
    }

    static boolean hasWildcard(String text) {
        return text.indexOf('+') >= 0 || text.indexOf('#') >= 0;
    }

    static boolean isName(String text) {
        return !text.isEmpty() && !hasWildcard(text) && text.indexOf('\0') < 0;
    }

    boolean matches(String name) {
        if (hidesDollar(text, name)) {
            return false;
        }
        int at = 0;
        for (int i = 0; i < text.length(); i++) {
            char wanted = text.charAt(i);
            if (wanted == '#' || (at == name.length() && i == text.length() - 2 && text.endsWith("/#"))) {
                return true;
            } else if (wanted == '+') {
                int slash = name.indexOf('/', at);
                at = slash < 0 ? name.length() : slash;
            } else if (at == name.length() || name.charAt(at++) != wanted) {
                return false;
            }
        }
        return at == name.length();
    }

    private static boolean hidesDollar(String filter, String other) {
        return other.startsWith("$") && (filter.charAt(0) == '+' || filter.charAt(0) == '#');
    }

    /** Returns true only if this filter matches every name that the other matches. */
    boolean covers(TopicFilter other) {
        return compare(other, false);
    }

    /** Returns false only if no name matches both filters. */
    boolean overlaps(TopicFilter other) {
        return !hidesDollar(other.text, text) && compare(other, true);
    }

    private boolean compare(TopicFilter other, boolean symmetric) {
        if (hidesDollar(text, other.text)) {
            return false;
        }
        String[] mine = levels(text);
        String[] theirs = levels(other.text);
        for (int i = 0; i < Math.max(mine.length, theirs.length); i++) {
            if (i < mine.length && mine[i].equals("#")) {
                return true;
            } else if (i < theirs.length && theirs[i].equals("#")) {
                return symmetric;
            } else if (i == mine.length
                    || i == theirs.length
                    || !(mine[i].equals(theirs[i]) || mine[i].equals("+") || (symmetric && theirs[i].equals("+")))) {
                return false;
            }
        }
        return true;
    }

    /** Returns the text before the first wildcard, if there is one. */
    Optional<String> prefix() {
        int plus = text.indexOf('+');
        int first = plus >= 0 ? plus : text.indexOf('#');
        return first < 0 ? Optional.empty() : Optional.of(text.substring(0, first));
    }

    /** Returns the only matching name that does not start with the {@link #prefix}, such as {@code a} for {@code a/#}. */
    Optional<String> exactName() {
        return Optional.of(text.endsWith("/#") ? text.substring(0, text.length() - 2) : text)
                .filter(TopicFilter::isName);
    }
}
