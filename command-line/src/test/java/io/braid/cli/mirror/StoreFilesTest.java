package io.braid.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.mirror.source.PermittedLogins;
import io.braid.broker.mirror.source.SourceSettings;
import io.braid.broker.tls.TestStores;
import io.braid.client.network.ClientSecurity;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoreFilesTest {

    @ParameterizedTest
    @ValueSource(strings = {"PEM", "PKCS12", "JKS"})
    void storesBecomeSettingsThatALinkAccepts(String type, @TempDir Path directory) throws Exception {
        TestStores stores = new TestStores(directory);
        String store = (type.equals("PEM") ? stores.pem("link") : stores.store("link", type)).toString();

        Map<String, String> inlined = StoreFiles.inline(Map.of(
                "security.protocol", "SSL",
                "ssl.keystore.location", store,
                "ssl.keystore.type", type,
                "ssl.keystore.password", TestStores.PASSWORD,
                "ssl.truststore.location", store,
                "ssl.truststore.type", type,
                "ssl.truststore.password", TestStores.PASSWORD));

        assertThat(inlined.get("ssl.truststore.certificates")).doesNotContain("PRIVATE KEY");
        assertThat(inlined.values()).doesNotContain(TestStores.PASSWORD, store);
        try (ClientSecurity security = ClientSecurity.of(
                SourceSettings.of("127.0.0.1:1", inlined, PermittedLogins.NONE).accepted())) {
            assertThat(security.tls()).isPresent();
        }
    }

    @Test
    void unreadableStoreIsNamed(@TempDir Path directory) {
        String missing = directory.resolve("missing.jks").toString();

        assertThatThrownBy(() -> StoreFiles.inline(Map.of("ssl.truststore.location", missing)))
                .hasMessageContaining("ssl.truststore.location=" + missing)
                .hasMessageContaining("no such file");
    }
}
