package io.braid.broker.config.key;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.value.ConfigException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MqttKeysTest {
    @ParameterizedTest
    @CsvSource({
        "mqtt.routes, devices/#, FILTER=TOPIC",
        "mqtt.routes, devices/#/x=t, FILTER=TOPIC",
        "mqtt.routes, a+=t, FILTER=TOPIC",
        "mqtt.routes, =t, FILTER=TOPIC",
        "mqtt.routes, a=__mqtt_sessions, FILTER=TOPIC",
        "mqtt.default.topic, a/b, a topic name",
        "mqtt.device.filters, devices/{name}#, MQTT topic filters",
        "listener.security.protocol.map, MQTT:SASL_SSL, only PLAINTEXT or SSL",
        "listeners, MQTT://127.0.0.1:0, rename the listener",
        "admin.listener, 127.0.0.1:7000, already used by mqtt.listener"
    })
    void mistakeIsExplained(String key, String value, String message) {
        assertThatThrownBy(() -> NodeConfig.parse(Map.of("mqtt.listener", ":7000", key, value)))
                .hasMessageContaining(key)
                .hasMessageContaining(message);
    }

    @Test
    void routesKeepTheirOrderAndTokensNeedNoStreamListener() throws ConfigException {
        NodeConfig config = NodeConfig.parse(
                Map.of("mqtt.listener", ":0", "stream.token.keys.file", "keys", "mqtt.routes", "z/k=v/+ = t, /#="));

        assertThat(config.get(MqttKeys.ROUTES))
                .containsExactly(new MqttKeys.Route("z/k=v/+", "t"), new MqttKeys.Route("/#", ""));
    }
}
