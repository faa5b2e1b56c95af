package io.braid.broker.queue.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.queue.core.ScanResult;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DelayHeaderTest {
    @ParameterizedTest
    @CsvSource({
        "at, 5000, 5000",
        "at, ' 5000 ', 5000",
        "at, 0, 2",
        "at, 1970-01-01T00:00:05Z, 5000",
        "at, 1970-01-01T01:00:05.5+01:00, 5500",
        "after, 0, 1000",
        "after, 250, 1250",
        "after, PT5M, 301000",
        "after, p1d, 86401000"
    })
    void acceptsMillisecondsAndIso8601(String name, String value, long dueMs) {
        assertThat(new DelayHeader("braid.deliver." + name, value).dueMs(1000)).isEqualTo(dueMs);
    }

    @ParameterizedTest
    @CsvSource({
        "at, ''",
        "at, -5",
        "at, tomorrow",
        "at, 2030-01-31",
        "at, 2030-01-31T08:00:00",
        "at, 1900000000000000",
        "at, +999999999-01-01T00:00:00Z",
        "after, -5",
        "after, -PT5M",
        "after, 1.5",
        "after, 9223372036854775807",
        "after, PT9223372036854775807S"
    })
    void aMalformedValueIsNamed(String name, String value) {
        DelayHeader header = new DelayHeader("braid.deliver." + name, value);

        assertThat(header.dueMs(1000)).isEqualTo(ScanResult.MALFORMED);
        assertThat(header.problem(1000)).contains("braid.deliver." + name + "='" + value + "' is not a");
    }
}
