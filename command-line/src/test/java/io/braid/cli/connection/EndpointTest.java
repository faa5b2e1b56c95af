package io.braid.cli.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.config.value.HostPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EndpointTest {

    private static Map<String, String> entry(String key, String value) {
        return value == null ? Map.of() : Map.of(key, value);
    }

    @ParameterizedTest
    @CsvSource({
        "option:1, property:1, file:1, true, variable:1, option:1",
        ", property:1, file:1, true, variable:1, property:1",
        ", , file:1, true, variable:1, file:1",
        ", , file:1, false, variable:1, variable:1",
        ", , file:1, false, , file:1",
        ", , SASL_SSL://file:1, true, , file:1",
        ", , , true, , 127.0.0.1:9092"
    })
    void commandLineOverridesEnvironment(
            String option, String property, String file, boolean explicit, String variable, String expected) {
        assertThat(Endpoint.BROKERS.resolve(
                        option,
                        entry("bootstrap.servers", property),
                        new Endpoint.ConfigFile(entry("bootstrap.servers", file), explicit),
                        entry("BRAID_BOOTSTRAP", variable)))
                .containsExactly(HostPort.parse(expected));
    }

    @ParameterizedTest
    @CsvSource({"a:1, b:1, true", "a:1, invalid, true", "'a:1, SSL://b:1', b:1, false", "a:1, , false", ", b:1, false"})
    void fileConflictsWithAVariableThatSharesNoAddress(String file, String variable, boolean conflict) {
        assertThat(Endpoint.BROKERS
                        .conflict("file", entry("bootstrap.servers", file), entry("BRAID_BOOTSTRAP", variable))
                        .isPresent())
                .isEqualTo(conflict);
    }

    @Test
    void queryWithAFileOfBrokersSelectsLocalControllerAndWarns() {
        Endpoint.ConfigFile brokers = new Endpoint.ConfigFile(Map.of("bootstrap.servers", "a:1"), true);
        List<String> warnings = new ArrayList<>();

        assertThat(Endpoint.CONTROLLERS.resolve(null, Map.of(), brokers, Map.of(), warnings::add))
                .containsExactly(HostPort.parse("127.0.0.1:9093"));
        assertThat(warnings).hasSize(1);
    }

    @Test
    void fileWithOnlyTheOtherListenerKindNeverSelectsLocalNode() {
        Endpoint.ConfigFile brokers = new Endpoint.ConfigFile(Map.of("bootstrap.servers", "a:1"), true);
        Endpoint.ConfigFile controllers = new Endpoint.ConfigFile(Map.of("bootstrap.controllers", "a:1"), true);

        assertThatThrownBy(() -> Endpoint.CONTROLLERS.resolve(null, Map.of(), brokers, Map.of()))
                .hasMessageEndingWith("add bootstrap.controllers or pass --controller");
        assertThatThrownBy(() -> Endpoint.BROKERS.resolve(null, Map.of(), controllers, Map.of()))
                .hasMessageEndingWith("add bootstrap.servers or pass --bootstrap");
    }
}
