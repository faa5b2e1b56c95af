package io.braid.client.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ClientSoftwareTest {
    @Test
    void reportsTheVersionOfTheBuild() throws IOException {
        String version = ClientSoftware.apiVersionsRequest().clientSoftwareVersion();

        assertThat(Files.readString(Path.of("pom.xml"))).contains("<version>" + version + "</version>");
    }
}
