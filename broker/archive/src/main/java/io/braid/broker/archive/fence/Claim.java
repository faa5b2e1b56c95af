package io.braid.broker.archive.fence;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A broker's claim on the store. The broker commits it to the metadata, and then writes it to the store.
 *
 * @param term increases when an operator assigns the store to one copy of the cluster
 * @param generation increases with each claim of the broker
 * @param run a random number that identifies the broker's process
 * @param renewals the generations since the claim that names the object. This is also the object's size, so a listing reveals it
 */
record Claim(int broker, long term, long generation, long run, int renewals) {
    /** Some stores limit the versions of one object. */
    private static final int MAX_RENEWALS = 63;

    private static final Pattern NAME = Pattern.compile("(\\d{1,10})-(\\d{1,18})-(\\d{1,18})-([0-9a-f]{16})");

    static Optional<Claim> parse(String name) {
        Matcher match = NAME.matcher(name);
        return match.matches()
                ? Optional.of(new Claim(
                        (int) Long.parseLong(match.group(1)),
                        Long.parseLong(match.group(2)),
                        Long.parseLong(match.group(3)),
                        Long.parseUnsignedLong(match.group(4), 16),
                        0))
                : Optional.empty();
    }

    /** Returns the claim that an object of this size represents. */
    Claim renewed(long times) {
        return new Claim(broker, term, generation + times, run, (int) (renewals + times));
    }

    /** Returns this claim as a renewal of the previous one, if it can replace that one's object. */
    Claim after(Claim previous) {
        Claim renewal = previous.renewed(1);
        return renewal.name().equals(name()) && renewal.renewals <= MAX_RENEWALS ? renewal : this;
    }

    String objectName() {
        return renewed(-renewals).name();
    }

    String name() {
        return String.format(Locale.ROOT, "%d-%d-%d-%016x", broker, term, generation, run);
    }
}
