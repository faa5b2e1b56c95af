package io.braid.broker.archive.point;

import io.braid.image.Restore;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Keeps a restore point from expiring before a time, and gives it a name. It is stored in the key of an empty object. */
public record Hold(PointId point, String name, long untilMs) {
    public static final long FOREVER = Long.MAX_VALUE;

    private static final String NAME = "[A-Za-z][\\w-]{0,63}";
    private static final Pattern SUFFIX = Pattern.compile("hold\\.(" + NAME + ")\\.(\\d{1,18}|forever)");
    private static final long MAX_TIME_MS = 999_999_999_999_999_999L;
    private static final String LOSS_PREFIX = "lost-after-";

    /** Returns the hold for a point with records that the cluster has lost. */
    public static Hold forLoss(PointId point) {
        return new Hold(point, LOSS_PREFIX + point.name(), FOREVER);
    }

    /** Returns the name of the hold that keeps a restore's point. */
    public static String nameOf(Restore restore) {
        return "restore-" + restore.name();
    }

    public boolean isForLoss() {
        return name.equals(LOSS_PREFIX + point.name());
    }

    /** Returns the reason why a name is invalid, if it is. */
    public static Optional<String> checkName(String name) {
        return name.matches(NAME)
                ? Optional.empty()
                : Optional.of(
                        "the name of the hold is invalid; use up to 64 letters, digits, '-' and '_', and start with a letter");
    }

    static Optional<Hold> parse(PointId point, String suffix) {
        return Optional.of(SUFFIX.matcher(suffix))
                .filter(Matcher::matches)
                .map(match -> new Hold(
                        point,
                        match.group(1),
                        match.group(2).equals("forever") ? FOREVER : Long.parseLong(match.group(2))));
    }

    public String key() {
        return point.indexKey("hold." + name + "." + (untilMs > MAX_TIME_MS ? "forever" : Long.toString(untilMs)));
    }
}
