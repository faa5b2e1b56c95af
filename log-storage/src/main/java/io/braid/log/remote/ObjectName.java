package io.braid.log.remote;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The name of an immutable object: the leader epoch of its writer, and a random number. */
public record ObjectName(int epoch, long id) {
    private static final Pattern TEXT = Pattern.compile("([01]\\d{9})-([0-9a-f]{16})");

    public static Optional<ObjectName> parse(String text) {
        Matcher name = TEXT.matcher(text);
        return name.matches()
                ? Optional.of(
                        new ObjectName(Integer.parseInt(name.group(1)), Long.parseUnsignedLong(name.group(2), 16)))
                : Optional.empty();
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%010d-%016x", epoch, id);
    }
}
