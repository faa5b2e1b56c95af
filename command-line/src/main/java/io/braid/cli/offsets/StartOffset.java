package io.braid.cli.offsets;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * A start position in a partition: an absolute offset, a number of records before the end, the beginning or the end.
 * Immutable.
 */
public record StartOffset(Kind kind, long value) {

    public enum Kind {
        EARLIEST,
        LATEST,
        ABSOLUTE,
        FROM_END
    }

    public static final StartOffset EARLIEST = new StartOffset(Kind.EARLIEST, 0);
    public static final StartOffset LATEST = new StartOffset(Kind.LATEST, 0);

    /** Parses {@code earliest}, {@code latest}, {@code N} or {@code -N}, and the names that kcat and rpk use for the first two. */
    public static final class Converter implements ITypeConverter<StartOffset> {
        @Override
        public StartOffset convert(String text) {
            if (text.matches("earliest|beginning|start")) {
                return EARLIEST;
            }
            if (text.matches("latest|end")) {
                return LATEST;
            }
            try {
                long value = Long.parseLong(text);
                return value < 0 ? new StartOffset(Kind.FROM_END, -value) : new StartOffset(Kind.ABSOLUTE, value);
            } catch (NumberFormatException e) {
                throw new TypeConversionException(
                        "must be an offset, -N for N records before the end, earliest or latest");
            }
        }
    }

    /** Returns whether resolving this position requires the log start offset. */
    public boolean needsBeginning() {
        return kind != Kind.LATEST;
    }

    /** Returns whether this position can be out of range. */
    public boolean mayBeOutOfRange() {
        return kind == Kind.ABSOLUTE;
    }

    /**
     * Resolves this position for a partition with the given start and end offsets.
     *
     * @throws IllegalArgumentException if the offset is out of range
     */
    public long in(long beginning, long end) {
        return switch (kind) {
            case EARLIEST -> beginning;
            case LATEST -> end;
            case FROM_END -> Math.max(beginning, end - value);
            case ABSOLUTE -> {
                if (value < beginning || value > end) {
                    throw new IllegalArgumentException(
                            "offset " + value + " is outside the range " + beginning + " to " + end);
                }
                yield value;
            }
        };
    }
}
