package io.braid.cli.produce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MarkedTextTest {
    private static final int MAX_LINE_BYTES = 100_000;

    private static byte[] read(byte... input) throws IOException {
        return MarkedText.of(new ByteArrayInputStream(input), MAX_LINE_BYTES).readAllBytes();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void markedTextIsConvertedToPlainUtf8(Charset charset) throws IOException {
        String text = "été\r\n😀".repeat(5000) + "😀".repeat(20_000) + "\r\r\nlast\r";
        assertThat(new String(read(("\uFEFF" + text).getBytes(charset)), StandardCharsets.UTF_8))
                .isEqualTo(text.replace("\r\n", "\n"));
    }

    @Test
    void unmarkedInputIsUnchanged() throws IOException {
        byte[][] inputs = {
            {},
            {'a'},
            {(byte) 0xEF},
            {(byte) 0xEF, (byte) 0xBB},
            {(byte) 0xEF, (byte) 0xBB, 'x'},
            {(byte) 0xFF, 0, '\r', '\n'}
        };
        for (byte[] input : inputs) {
            assertThat(read(input)).isEqualTo(input);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "fffe010203040a", // odd length
                "fffe0102030a", // decodes, but ends with a single-byte newline
                "feff0102030a",
                "fffe00d861000d000a0062000a00", // unpaired surrogate
                "fffe0000610000000a000000", // UTF-32
                "efbbbfff0d0a610d0a", // malformed UTF-8
                "efbbbf00010d0a", // control characters
            })
    void binaryInputThatStartsLikeAMarkIsUnchanged(String hex) throws IOException {
        assertThat(read(HexFormat.of().parseHex(hex))).asHexString().isEqualToIgnoringCase(hex);
    }

    @ParameterizedTest
    @CsvSource({
        "efbbbf 610d0a ff0d0a 620d0a,       610a ff0d0a 620a",
        "fffe 61000a00 00d80a00 62000a00,   610a 00d80a 620a",
        "feff 0061000a 006200,              610a 006200",
    })
    void laterLineThatCannotBeDecodedKeepsItsBytes(String input, String output) throws IOException {
        assertThat(read(HexFormat.of().parseHex(input.replace(" ", ""))))
                .isEqualTo(HexFormat.of().parseHex(output.replace(" ", "")));
    }

    @Test
    void linesAreBufferedOnlyUpToTheLimit() throws IOException {
        String tooLong = "a".repeat(MAX_LINE_BYTES);
        byte[] first = ("\uFEFF" + tooLong).getBytes(StandardCharsets.UTF_16LE);
        byte[] second = ("\uFEFF\n" + tooLong).getBytes(StandardCharsets.UTF_16LE);

        assertThat(read(first)).isEqualTo(first);
        assertThatThrownBy(() -> read(second)).hasMessage("a line is longer than 100000 bytes");
    }

    @Test
    void lineIsAvailableBeforeNextIsTyped() throws IOException {
        InputStream typed = new InputStream() {
            private int count;

            @Override
            public int read() {
                assertThat(count).as("bytes read ahead").isLessThan(2);
                return "a\n".charAt(count++);
            }

            @Override
            public int read(byte[] into, int offset, int length) {
                into[offset] = (byte) read();
                return 1;
            }
        };
        InputStream in = MarkedText.of(typed, MAX_LINE_BYTES);
        assertThat(in.read()).isEqualTo('a');
        assertThat(in.read()).isEqualTo('\n');
    }
}
