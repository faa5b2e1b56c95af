package io.braid.broker.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.protocol.json.Json;
import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LookaroundPatternTest {
    private static final String HOST =
            "^(?=.{1,253}\\.?$)[a-zA-Z0-9](?:[a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?(?:\\.[a-zA-Z0-9](?:[-0-9a-zA-Z]{0,61}[0-9a-zA-Z])?)*\\.?$";

    private final Random random = new Random(1);

    @Test
    void agreesWithTheJdk() throws IOException {
        for (int i = 0; i < 1000; i++) {
            String regex = regex(3);
            LookaroundPattern pattern = new LookaroundPattern(regex);
            Pattern expected = Pattern.compile(regex);
            for (int j = 0; j < 20; j++) {
                StringBuilder text = new StringBuilder();
                random.ints(random.nextInt(7)).forEach(unused -> text.append(pick("a a b 1 ( \u20ac")));
                assertThat(pattern.occursIn(text.toString(), WorkBudget.forBytes(0)))
                        .as("%s in %s", regex, text)
                        .isEqualTo(expected.matcher(text).find());
            }
        }
    }

    private String regex(int depth) {
        String shape = depth == 0
                ? pick("a b . a* b+? \\d [^a] [(?=] \\( \\x{20ac} \\pL ^ $ \\b \\B (?<=ab?) (?<!a|b1)")
                : pick("@@ @@ ^@$ @|@ (?=@)@ (?!@)@ (@)* (?:@)? (.(@)){2} (.(@)){1,2} (.(@)){2,}");
        while (shape.contains("@")) {
            int at = shape.indexOf('@');
            shape = shape.substring(0, at) + regex(depth - 1) + shape.substring(at + 1);
        }
        return shape;
    }

    private String pick(String choices) {
        String[] all = choices.split(" ", -1);
        return all[random.nextInt(all.length)];
    }

    private static void validate(String regex, int copies, String value) throws IOException {
        SchemaFormat.JSON
                .parse(Json.of(Map.of("items", Map.of("pattern", regex))), Map.of())
                .encode(Json.of(Collections.nCopies(copies, value)), Optional.empty());
    }

    @Test
    void ordinaryPatternsFitTheBudgetAndQuadraticWorkDoesNot() throws IOException {
        validate(HOST, 5000, "broker-1.eu.example");
        validate("^((?!secret).)*$", 1, "s".repeat(100_000));
        validate("^(?=.$).(?<=^.)", 1, "\ud83d\ude00");

        assertThatThrownBy(() -> validate(HOST, 1, "a.".repeat(128))).hasMessageContaining("does not match");
        assertThatThrownBy(() -> validate("^(?=(a+)+$)", 1, "a".repeat(99) + "!"))
                .hasMessageContaining("does not match");
        assertThatThrownBy(() -> validate("(?=.*x)", 1, "a".repeat(5000))).hasMessageContaining("steps");
    }

    @ParameterizedTest
    @ValueSource(strings = {"(?=a", "(?=(a))\\1", "(?i)(?=a)", "(?=\\Qab\\E)", "(?=(((?:){999}){999}){999})"})
    void unsupportedPatternIsRejected(String regex) {
        assertThatThrownBy(() -> validate(regex, 0, "")).hasMessageContaining("is not supported");
    }
}
