package io.braid.broker.mirror.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.image.link.MirrorSource;
import io.braid.image.link.SecretSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SourceSettingsTest {

    private static final String SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule required ";

    private final Map<String, String> settings = new HashMap<>(Map.of(
            "security.protocol", "sasl_ssl",
            "sasl.mechanism", "SCRAM-SHA-512",
            "sasl.jaas.config", SCRAM + "username=\"mirror\" password=\"hidden\";"));

    @Test
    void keysWithoutEffectAreReportedAndDropped() {
        settings.putAll(Map.of("linger.ms", "5", "config.providers", "file", "ssl.truststore.certificates", "pem"));

        SourceSettings parsed = SourceSettings.of("127.0.0.1:1, [::1]:2", settings, PermittedLogins.NONE);

        assertThat(parsed.ignored()).containsExactly("config.providers", "linger.ms");
        assertThat(parsed.accepted())
                .containsEntry("ssl.truststore.type", "PEM")
                .doesNotContainKey("config.providers");
        assertThat(parsed).hasToString("127.0.0.1:1,[::1]:2");
    }

    @ParameterizedTest
    @CsvSource({
        "ssl.truststore.location, hidden.jks",
        "ssl.engine.factory.class, hidden.Factory",
        "sasl.login.callback.handler.class, hidden.Handler",
        "sasl.mechanism, GSSAPI",
        "sasl.jaas.config, hidden.LoginModule required username=a password=b;",
        "sasl.jaas.config, " + SCRAM + "username=a password=b hidden;",
        "sasl.jaas.config, " + SCRAM + "username=a password=b hidden=c;",
        "sasl.jaas.config, ''",
        "request.timeout.ms, 5"
    })
    void invalidSettingIsRejectedByNameWithoutItsSecret(String key, String value) {
        settings.put(key, value);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> SourceSettings.of("127.0.0.1:1", settings, PermittedLogins.NONE))
                .withMessageContaining(key)
                .withMessageNotContaining("hidden");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "localhost", "localhost:0", "localhost:99999999999", ":1", "localhost:1,"})
    void invalidAddressIsRejected(String address) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SourceSettings.of(address, Map.of(), PermittedLogins.NONE))
                .withMessageContaining("HOST:PORT");
    }

    @Test
    void nodePermitsOnlyTheLoginAndAddressesOfItsFile(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(
                directory.resolve("source.properties"),
                String.join(
                        "\r\n",
                        "\uFEFFbootstrap.servers=127.0.0.1:1, 127.0.0.1:2",
                        "security.protocol=SASL_SSL",
                        "sasl.mechanism=CUSTOM ",
                        "sasl.client.callback.handler.class=a.B"));
        PermittedLogins logins = PermittedLogins.inFiles(List.of(file.toString()));
        settings.remove("sasl.jaas.config");
        settings.putAll(Map.of("sasl.mechanism", "CUSTOM", "sasl.client.callback.handler.class", "a.B"));
        assertThat(SourceSettings.of("127.0.0.1:2", settings, logins).accepted())
                .containsEntry("sasl.client.callback.handler.class", "a.B");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SourceSettings.of("127.0.0.1:2,127.0.0.1:3", settings, logins))
                .withMessageContaining("mirror.login.files");
        Map.of("sasl.login.class", "a.C", "security.protocol", "SASL_PLAINTEXT").forEach((key, value) -> {
            Map<String, String> changed = new HashMap<>(settings);
            changed.put(key, value);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> SourceSettings.of("127.0.0.1:2", changed, logins))
                    .withMessageContaining("mirror.login.files");
        });
    }

    @Test
    void storedCredentialsNeedTheKeyAndTheOriginalAddress(@TempDir Path directory) throws Exception {
        SourceSettings settings = SourceSettings.of(
                "127.0.0.1:1",
                Map.of(
                        "security.protocol",
                        "SASL_SSL",
                        "sasl.mechanism",
                        "PLAIN",
                        "sasl.jaas.config",
                        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"u\" password=\"hunter2\";"),
                PermittedLogins.NONE);
        SecretSettings plain = PermittedLogins.NONE.toStored(settings);
        SecretSettings stored = withKey("key").toStored(settings);
        MirrorSource source = new MirrorSource("127.0.0.1:1", stored, "c");

        assertThat(plain.hasPlaintextSecret()).isTrue();
        assertThat(stored.hasPlaintextSecret()).isFalse();
        assertThat(stored.reveal().values()).noneMatch(value -> value.contains("hunter2"));
        assertThat(stored.reveal().get("sasl.mechanism.encrypted"))
                .isEqualTo("kvlNaPzMLDXwuEYJKI/SwBcpRpbcBuRElEpfdzPHDBYe");
        assertThat(withKey("key").settingsOf(source)).isEqualTo(settings);
        assertThat(withKey("key").settingsOf(new MirrorSource("127.0.0.1:1", plain, "c")))
                .isEqualTo(settings);
        assertThatThrownBy(() -> withKey("").settingsOf(source)).hasMessageContaining("mirror.secret.key");
        assertThatThrownBy(() -> withKey("key").settingsOf(new MirrorSource("127.0.0.1:2", stored, "c")))
                .hasMessageContaining("cannot decrypt");

        assertThatThrownBy(() -> withKey("").toStored(settings)).hasMessageContainingAll("no key", "mirror.secret.key");
        Path file = directory.resolve("key");
        SecretSettings standalone = new EncryptedLogins(
                        PermittedLogins.NONE, new LinkKey("", Optional.of(file)), new Random(1))
                .toStored(settings);
        assertThat(standalone.hasPlaintextSecret()).isFalse();
        assertThat(withKey(Files.readString(file)).settingsOf(new MirrorSource("127.0.0.1:1", standalone, "c")))
                .isEqualTo(settings);
    }

    private static PermittedLogins withKey(String secret) {
        return new EncryptedLogins(PermittedLogins.NONE, new LinkKey(secret, Optional.empty()), new Random(1));
    }
}
