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
        return parse(text, Clock.system(ZoneId.systemDefault()), false);
    }

    /** Converts the start or end of a read; see {@link Times#readPosition}. */
    public static final class OfRead implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return parse(text, Clock.system(ZoneId.systemDefault()));
        }
    }

    /** Parses the start or end of a read. A time without an offset is in the clock's time zone. */
    public static long parse(String text, Clock clock) {
        return parse(text, clock, true);
    }

    private static long parse(String text, Clock clock, boolean read) {
        long nowMs = clock.millis();
        Optional<ZoneId> zone = Optional.of(clock.getZone());
        try {
            return read ? Times.readPosition(text, nowMs, zone) : Times.position(text, nowMs, zone);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(text + " is not a time or an age such as 15m: it " + e.getMessage());
        }
    }
}
