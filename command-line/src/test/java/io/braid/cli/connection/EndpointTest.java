package io.braid.cli.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.config.HostPort;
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
