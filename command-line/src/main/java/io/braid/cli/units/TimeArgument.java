package io.braid.cli.units;

import io.braid.broker.config.value.Times;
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

    /** Parses a time. A time without an offset is in the clock's time zone. */
    public static long parse(String text, Clock clock) {
        try {
            return Times.position(text, clock.millis(), Optional.of(clock.getZone()));
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(text + " is not a time or an age such as 15m: it " + e.getMessage());
        }
    }
}
