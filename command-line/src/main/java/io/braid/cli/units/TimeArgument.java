package io.braid.cli.units;

import io.braid.broker.config.Times;
import java.time.Clock;
import java.time.ZoneId;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts a time on the command line to milliseconds since the epoch. */
public final class TimeArgument implements ITypeConverter<Long> {

    @Override
    public Long convert(String text) {
        return parse(text, Clock.system(ZoneId.systemDefault()));
    }

    /** Parses a time. One without an offset is in the clock's time zone. */
    public static long parse(String text, Clock clock) {

        if (text.matches("[0-9]{1,18}")) {
            return Long.parseLong(text);
        }
        try {
            if (text.matches("-?[0-9][0-9a-z.]*[a-z]")) {
                return Math.max(0, clock.millis() - Units.milliseconds(text.replaceFirst("^-", "")));
            }
            return Math.max(0, Times.epochMs(text, Optional.of(clock.getZone())));
        } catch (IllegalArgumentException | TypeConversionException e) {
            throw new TypeConversionException(
                    text + " is not a time; use 2026-01-31T10:00:00Z, a local time or date such"
                            + " as 2026-01-31T10:00, an age such as 15m or 7d, or milliseconds since 1970");
        }
    }
}
