package io.braid.cli.erase;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("smoke")
class KeyFileTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "007\né 2",
                "007\r\n\r\né 2\r\n",
                "007\ré 2\r",
                " 007\u00a0\n\u200bé 2\t\n",
                "\"007\"\n\"é 2\"",
                "=\"007\";;\né 2;;\n;;",
                "sep=;\n007\né 2",
                "[\n \"007\",\n \"é 2\"\n]\n"
            })
    void singleColumnKeepsLeadingZerosAndInnerSpaces(String text) {
        assertThat(KeyFile.list(text)).containsExactly("007", "é 2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "name,ID\n\"Doe, \"\"J\"\"\nJr\",007\nx,8",
                "Export, May\n\nname;id\nDoe, J;007\n;\nname;id\nx;8\n",
                "name\tid\n\t007\nx\t8",
                "id\n007\n8",
                "\"id\"|n\n007|\n8|x"
            })
    void columnIsFoundByItsHeader(String text) {
        assertThat(KeyFile.column(text, "id")).containsExactly("007", "8");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a\nb,c", "a\nb|c", "a\ne\u0301", "a\n1.23E+11", "a\n'007", "a\n\"b", "a\n\"b\nc\"\n"})
    void ambiguousLineIsRejectedUnlessLinesAreExact(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> KeyFile.list(text))
                .withMessageContainingAll("line 2", "--exact");
        assertThat(KeyFile.exact(text)).isEqualTo(text.lines().toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"name,id\nDoe, J,7", "id,id\n1,2", "key\n1", "i\0d\0"})
    void tableWithoutOneClearColumnIsRejected(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> KeyFile.column(text, "id"));
    }

    @Test
    void halfAnEmojiIsRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> KeyFile.list("[\"a\", \"\\ud83d\"]"))
                .withMessageContaining("key 2 has an unpaired surrogate");
    }
}
