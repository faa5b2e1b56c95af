package io.braid.broker.queue.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.queue.core.ScanResult;
import io.braid.broker.share.DelayHeader;
import io.braid.broker.share.DelaySyntax;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DelayHeaderTest {
    @ParameterizedTest
    @CsvSource({
        "at, 1900000000000, 1900000000000",
        "at, ' 1900000000000 ', 1900000000000",
        "at, 0, 2",
        "at, 1970-01-01T00:00:05Z, 5000",
        "at, 1970-01-01T01:00:05.5+01:00, 5500",
        "after, 0, 1000",
        "after, 250, 1250",
        "after, PT5M, 301000",
        "after, p1d, 86401000"
    })
    void acceptsMillisecondsAndIso8601(String name, String value, long dueMs) {
        assertThat(header(name, value, DelaySyntax.STRICT).dueMs(1000)).isEqualTo(dueMs);
        assertThat(header(name, value, DelaySyntax.EXTENDED).dueMs(1000)).isEqualTo(dueMs);
    }

    @ParameterizedTest
    @CsvSource({
        "at, 1801389600, 1801389600000",
        "at, 1801389600.1234, 1801389600124",
        "at, 1.8013896E12, 1801389600000",
        "at, 1801389600000000, 1801389600000",
        "at, 1801389600000000000, 1801389600000",
        "at, 2027-01-31T10:00:00+0000, 1801389600000",
        "at, 2027-01-31 11:00:00.000001+01:00, 1801389600001",
        "at, 2027-01-31 10:00:00 UTC, 1801389600000",
        "at, 2027-01-31 11:00:00 +0100 CET, 1801389600000",
        "at, 2027-01-31T11:00+01:00[Europe/Berlin], 1801389600000",
        "at, 'Sun, 31 Jan 2027 10:00:00 GMT', 1801389600000",
        "after, 10m, 601000",
        "after, 600s, 601000",
        "after, 600000.0, 601000",
        "after, 6e+05, 601000",
        "after, 9 minutes 60 seconds, 601000",
        "after, 0:10:00, 601000",
        "after, '1 day, 0:00:01.5', 86402500"
    })
    void onlyTheExtendedSyntaxAcceptsOtherCommonForms(String name, String value, long dueMs) {
        assertThat(header(name, value, DelaySyntax.EXTENDED).dueMs(1000)).isEqualTo(dueMs);
        assertThat(header(name, value, DelaySyntax.STRICT).dueMs(1000)).isEqualTo(ScanResult.MALFORMED);
    }

    @ParameterizedTest
    @CsvSource({
        "at, ''",
        "at, -5",
        "at, tomorrow",
        "at, 2030-01-31",
        "at, 2030-01-31T08:00:00",
        "at, 19000000000000000",
        "at, 600",
        "at, 20300131",
        "at, 10m",
        "at, 2030-01-31 08:00:00.123456",
        "at, 2030-01-31 08:00 CST",
        "at, 2030-02-30T08:00Z",
        "after, 6M",
        "after, P1M",
        "after, 10:00",
        "after, 1.02:03:04",
        "after, 1e99",
        "at, +999999999-01-01T00:00:00Z",
        "after, -5",
        "after, -PT5M",
        "after, 1.5",
        "after, 9223372036854775807",
        "after, PT9223372036854775807S"
    })
    void aMalformedValueIsNamed(String name, String value) {
        for (DelaySyntax syntax : List.of(DelaySyntax.STRICT, DelaySyntax.EXTENDED)) {
            DelayHeader header = header(name, value, syntax);

            assertThat(header.dueMs(1000)).isEqualTo(ScanResult.MALFORMED);
            assertThat(header.problem(1000)).contains("braid.deliver." + name + "='" + value + "' is not a");
        }
    }

    private static DelayHeader header(String name, String value, DelaySyntax syntax) {
        return new DelayHeader("braid.deliver." + name, value, syntax);
    }
}
