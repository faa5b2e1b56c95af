package io.braid.protocol.network;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MutualTlsTest {

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "x-UTF-16LE-BOM", "UTF-16LE", "UTF-16BE"})
    void utf16FileIsReportedWithTheFix(String charset, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(
                directory.resolve("node.key"), "-----BEGIN PRIVATE KEY-----\n", Charset.forName(charset));

        assertThatThrownBy(() -> MutualTls.of(file, file, file))
                .isInstanceOf(IOException.class)
                .hasMessageEndingWith("node.key is UTF-16; save it as UTF-8");
    }
}
