package io.braid.broker.config.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimesTest {
    private static final long NOW_MS = Instant.parse("2027-01-31T10:00:00Z").toEpochMilli();
    private static final Optional<ZoneId> BERLIN = Optional.of(ZoneId.of("Europe/Berlin"));

    @ParameterizedTest
    @CsvSource({
        "1801389600, 2027-01-31T10:00:00Z",
        "1801389600000, 2027-01-31T10:00:00Z",
        "1801389600000000000, 2027-01-31T10:00:00Z",
        "946684800000, 2000-01-01T00:00:00Z",
        "0, 1970-01-01T00:00:00Z",
        "1969-12-31T00:00Z, 1970-01-01T00:00:00Z",
        "now, 2027-01-31T10:00:00Z",
        "-1.5h, 2027-01-31T08:30:00Z",
        "15 Min ago, 2027-01-31T09:45:00Z",
        "PT15M, 2027-01-31T09:45:00Z",
        "1 month, 2027-01-01T10:00:00Z",
        "9:00, 2027-01-31T08:00:00Z",
        "14:05, 2027-01-30T13:05:00Z",
        "today 14:05, 2027-01-31T13:05:00Z",
        "yesterday 9:05:09.5, 2027-01-30T08:05:09.500Z",
        "2026-07-01, 2026-06-30T22:00:00Z",
        "2026-12-20 9:05, 2026-12-20T08:05:00Z"
    })
    void positionIsReadAsMeant(String text, Instant expected) {
        assertThat(Times.position(text, NOW_MS, BERLIN)).isEqualTo(expected.toEpochMilli());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "6M",
                "6M ago",
                "20270131",
                "2027013110",
                "202701311000",
                "20270131100000",
                "25:00",
                "2027-02-30",
                "01/02/2027",
                "-1"
            })
    void ambiguousPositionIsRejected(String text) {
        assertThatThrownBy(() -> Times.position(text, NOW_MS, BERLIN))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("must");
    }

    @Test
    void localTimeRequiresAZone() {
        assertThatThrownBy(() -> Times.position("14:05", NOW_MS, Optional.empty()))
                .hasMessageContaining("time zone");
    }

    @ParameterizedTest
    @CsvSource({"5, 5", "1801389600, 1801389600000", "1970-01-01T00:00:01.0009Z, 1000"})
    void recordTimestampIsInMillisecondsUnlessItHasTenDigits(String text, long ms) {
        assertThat(Times.timestamp(text)).isEqualTo(ms);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "2000", "3600000", "86400000", "999999999", "1000000000", "31536000000"})
    void timestampOfAWriteIsAlsoAPosition(String text) {
        assertThat(Times.position(text, NOW_MS, BERLIN)).isEqualTo(Times.timestamp(text));
    }
}
