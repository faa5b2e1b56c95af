package io.braid.cli.units;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.config.key.NodeKeys;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnitsTest {

    @ParameterizedTest
    @CsvSource({
        "retention.ms, 7d, 604800000",
        "retention.ms, 1h30m, 5400000",
        "retention.ms, 1.5 s, 1500",
        "retention.ms, -1, -1",
        "retention.ms, 6 months, 15552000000",
        "retention.ms, 1 Year, 31536000000",
        "retention.ms, P7D, 604800000",
        "retention.bytes, 5MB, 5000000",
        "retention.bytes, 1.5gib, 1610612736",
        "replica.catch.up.bytes.per.second, 50MB/s, 50000000",
        "log.retention.hours, 2w, 336",
        "view.of, 7d, 7d"
    })
    void keyDeterminesUnit(String key, String value, String plain) {
        assertThat(Units.plain(Map.of(key, value))).containsEntry(key, plain);
    }

    @ParameterizedTest
    @CsvSource({
        "retention.ms, 1M, must be a duration",
        "retention.ms, 1h30M, must be a duration with an unambiguous unit",
        "retention.ms, 7dd, must be a duration",
        "retention.ms, 99999999999999w, must be smaller",
        "retention.bytes, 5M, must be a size",
        "retention.bytes, 7d, must be a size",
        "log.retention.hours, 90m, must be a whole number of hours"
    })
    void unsuitableUnitsAreRejected(String key, String value, String problem) {
        assertThatThrownBy(() -> Units.plain(Map.of(key, value)))
                .hasMessageStartingWith(key + "=" + value + ": " + problem);
    }

    @Test
    void everyBrokerKeyWithDurationOrSizeAcceptsUnits() {
        Map<String, String> plain =
                Map.of("ms", "3600000", "s", "3600", "minutes", "60", "hours", "1", "bytes", "1000", "bytes/s", "1000");
        assertThat(NodeKeys.TABLE.keys())
                .filteredOn(key -> plain.containsKey(key.type().unit()))
                .isNotEmpty()
                .allSatisfy(key -> assertThat(
                                Units.plain(Map.of(key.name(), key.type().unit().startsWith("bytes") ? "1KB" : "1h")))
                        .containsEntry(key.name(), plain.get(key.type().unit())));
    }
}
