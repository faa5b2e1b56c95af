package io.braid.perf.measure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class SecurityOptionsTest {

    private static String bootstrap(String... arguments) {
        return CommandLine.populateCommand(new BrokerOptions(), arguments)
                .brokers()
                .bootstrap();
    }

    @Test
    void bootstrapOptionOverridesTheFile(@TempDir Path directory) throws IOException {
        String file = Files.writeString(directory.resolve("client"), "bootstrap.servers=SSL://a:1, b:2\n")
                .toString();

        assertThat(bootstrap("--command-config", file)).isEqualTo("a:1,b:2");
        assertThat(bootstrap("--command-config", file, "--bootstrap", "c:3")).isEqualTo("c:3");
        assertThatThrownBy(() -> bootstrap("--command-config", ""))
                .isInstanceOf(CommandLine.ParameterException.class)
                .hasMessageContaining("pass --bootstrap");
    }
}
