package io.braid.broker.archive.fence;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A broker's claim on the store. The broker commits it to the metadata, and then creates an empty object with its name.
 *
 * @param term increases when an operator assigns the store to one copy of the cluster
 * @param generation increases with each claim of the broker
 * @param run a random number that identifies the broker's process
 */
record Claim(int broker, long term, long generation, long run) {
    private static final Pattern NAME = Pattern.compile("(\\d{1,10})-(\\d{1,18})-(\\d{1,18})-([0-9a-f]{16})");

    static Optional<Claim> parse(String name) {
        Matcher match = NAME.matcher(name);
        return match.matches()
                ? Optional.of(new Claim(
                        (int) Long.parseLong(match.group(1)),
                        Long.parseLong(match.group(2)),
                        Long.parseLong(match.group(3)),
                        Long.parseUnsignedLong(match.group(4), 16)))
                : Optional.empty();
    }

    String name() {
        return String.format(Locale.ROOT, "%d-%d-%d-%016x", broker, term, generation, run);
    }
}
