package io.braid.log.files;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoField;
import java.util.Locale;

/**
 * The names of segment files while Chronicle writes to them. Chronicle requires date-based names, so ordinal 6 becomes
 * {@code 19700101-000006S.cq4}. Stateless.
 */
public final class ChronicleFiles {
    public static final String FILE_SUFFIX = ".cq4";
    public static final String PREALLOCATED_SUFFIX = ".precreated";
    public static final String PATTERN = "yyyyMMdd-HHmmss'S'";

    private static final DateTimeFormatter NAMES =
            DateTimeFormatter.ofPattern(PATTERN, Locale.ROOT).withZone(ZoneOffset.UTC);

    private ChronicleFiles() {}

    /** Returns Chronicle's file name for a segment, without the suffix. */
    public static String name(int segment) {
        return NAMES.format(Instant.ofEpochSecond(segment));
    }

    /** Returns the segment ordinal of a Chronicle file name, or -1 for any other name. */
    static int segmentOf(String fileName) {
        if (!fileName.endsWith(FILE_SUFFIX)) {
            return -1;
        }
        try {
            var time = NAMES.parse(fileName.substring(0, fileName.length() - FILE_SUFFIX.length()));
            return Math.toIntExact(time.getLong(ChronoField.INSTANT_SECONDS));
        } catch (DateTimeParseException | ArithmeticException e) {
            return -1;
        }
    }
}
