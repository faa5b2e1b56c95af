package io.braid.protocol.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JsonTest {

    @Test
    void writesNestedValuesWithoutWhitespace() {
        Object value = Map.of(7, Arrays.asList(1L, 2.5, true, null, List.of(), Map.of(), Duration.ofSeconds(1)));

        assertThat(Json.of(value)).isEqualTo("{\"7\":[1,2.5,true,null,[],{},\"PT1S\"]}");
    }

    @Test
    void escapesControlCharactersInLowerCaseHexadecimal() {
        assertThat(Json.of("\"\\/\n\r\t\b\f\u001b\u007f"))
                .isEqualTo("\"\\\"\\\\/\\n\\r\\t\\u0008\\u000c\\u001b\\u007f\"");
    }

    @Test
    void escapesOnlyUnpairedSurrogates() {
        assertThat(Json.of("\ud83d\ude00 \ud83d \ude00")).isEqualTo("\"\ud83d\ude00 \\ud83d \\ude00\"");
    }
}
