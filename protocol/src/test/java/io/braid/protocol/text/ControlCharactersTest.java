package io.braid.protocol.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ControlCharactersTest {

    @ParameterizedTest
    @ValueSource(ints = {0, 7, 8, 0x0b, 0x1b, 0x7f, 0x85, 0x9b, 0x061c, 0x200f, 0x2028, 0x2029, 0x202e, 0x2066, 0x2069})
    void controlCharacterBecomesAJsonEscape(int c) {
        assertThat(ControlCharacters.escape("a" + (char) c + "b"))
                .isEqualTo(String.format(Locale.ROOT, "a\\u%04xb", c));
    }

    @Test
    void lineBreaksAndTabsAreEscapedUnlessTheyAreKept() {
        assertThat(ControlCharacters.escape("\na\r\tb")).isEqualTo("\\na\\r\\tb");
        assertThat(ControlCharacters.escapeExcept("\na\r\tb", "\n\t")).isEqualTo("\na\\r\tb");
    }

    @Test
    void printableTextIsUnchanged() {
        String text = "caf\u00e9 \\ \u05d0 \ud83d\udc69\u200d\ud83d\udcbb";

        assertThat(ControlCharacters.escape(text)).isSameAs(text);
    }
}
