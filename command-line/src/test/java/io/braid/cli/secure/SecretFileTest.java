package io.braid.cli.secure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretFileTest {
    @Test
    void failedWriteKeepsThePreviousKey(@TempDir Path directory) throws IOException {
        Path key = directory.resolve("node.key");
        SecretFile.write(key, "old");

        assertThatThrownBy(() -> SecretFile.write(key, "\ud800")).isInstanceOf(IOException.class);

        assertThat(key).hasContent("old");
        assertThat(directory.toFile().list()).containsExactly("node.key");
    }
}
