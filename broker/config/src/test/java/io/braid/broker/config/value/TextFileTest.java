package io.braid.broker.config.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.config.NodeConfigSources;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {
    private static final String TEXT = "# nœud\nnode.id=7\nbroker.rack=été\n";

    @TempDir
    Path directory;

    private Path file(String text, Charset charset) throws IOException {
        return Files.write(directory.resolve("node.properties"), text.getBytes(charset));
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, false", "UTF-8, true", "UTF-16LE, true", "UTF-16BE, true"})
    void decodesEncodingsThatEditorsWrite(Charset charset, boolean marked) throws IOException {
        assertThat(TextFile.read(file((marked ? "\uFEFF" : "") + TEXT, charset)))
                .isEqualTo(TEXT);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\uFEFFnode.id=7|broker.rack=a",
                "node.id=7\r|broker.rack=a\r|",
                "node.id=7  |broker.rack=a \t|",
                "  node.id = 7|broker.rack : a",
            })
    void configurationIsIndependentOfEncodingAndLineEndings(String lines) throws IOException {
        Path saved = file(lines.replace('|', '\n'), StandardCharsets.UTF_8);
        assertThat(new NodeConfigSources().file(saved).texts()).isEqualTo(Map.of("node.id", "7", "broker.rack", "a"));
    }

    @Test
    void unsupportedEncodingIsReportedWithItsLine() throws IOException {
        Path latin = file(TEXT.replace("œ", "oe"), StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> TextFile.read(latin))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll(latin.toString(), "line 3 is not valid UTF-8");
    }

    @Test
    void acceptsEmptyFilesAndRejectsOversizedOnes() throws IOException {
        assertThat(TextFile.read(file("", StandardCharsets.UTF_8))).isEmpty();
        Path large = directory.resolve("large");
        Files.write(large, new byte[TextFile.MAX_BYTES + 1]);
        assertThatThrownBy(() -> TextFile.read(large)).hasMessageContaining("larger than");
    }
}
