package io.braid.broker.config.key;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.config.NodeConfig;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApplicationListenerKeysTest {
    @ParameterizedTest
    @CsvSource({
        "'', stream.token.keys.file, keys, applies only to stream.listener",
        ":0, stream.allowed.origins, app.example.com, https://app.example.com",
        ":0, stream.allowed.origins, https://*.example.com, a list of origins",
        ":0, listener.security.protocol.map, STREAM:SASL_SSL, only PLAINTEXT or SSL",
        ":0, listeners, STREAM://127.0.0.1:0, rename the listener",
        ":7000, admin.listener, 127.0.0.1:7000, already used by stream.listener"
    })
    void mistakeIsExplained(String listener, String key, String value, String message) {
        assertThatThrownBy(() -> NodeConfig.parse(Map.of("stream.listener", listener, key, value)))
                .hasMessageContaining(message);
    }
}
