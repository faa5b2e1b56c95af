package io.braid.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PluginsTest {
    @Test
    void directoryMustHaveJars(@TempDir Path directory) throws Exception {
        assertThatThrownBy(() -> Plugins.load(directory.toString()))
                .hasMessageStartingWith("BRAID_PLUGINS=" + directory);
        try (var jar = new JarOutputStream(Files.newOutputStream(directory.resolve("a login.jar")))) {
            jar.putNextEntry(new JarEntry("login.txt"));
        }
        try (var loader = Plugins.load(directory.toString())) {
            assertThat(loader.getResource("login.txt")).isNotNull();
        }
    }
}
