package io.braid.broker.pattern;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.config.key.MqttTopicNames;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ScanPatternTest {
    @ParameterizedTest
    @CsvSource({
        "device-.*,device-",
        "^a\\.b\\..+$,a.b.",
        "a.b.*,a",
        "ab*,a",
        "ab+,ab",
        "a(b|c),a",
        "a(?:b|c),a",
        "ab|c,''",
        "a[(]|b,''",
        "(?i)ab,''",
        ".*,''"
    })
    void findsTheLiteralPrefix(String regex, String prefix) {
        assertThat(ScanPattern.of(regex).orElseThrow().prefix()).isEqualTo(prefix);
    }

    @ParameterizedTest
    @ValueSource(strings = {"(", "a{300}", "__.*", "__mqtt_.*"})
    void rejectsInvalidLargeAndInternalPatterns(String regex) {
        assertThat(ScanPattern.of(regex)).isEmpty();
    }

    @Test
    void matchesNoStateOfMqtt() {
        assertThat(List.of(MqttTopicNames.SESSIONS, MqttTopicNames.retained("a"), "mqtt.messages"))
                .filteredOn(ScanPattern.of(".*").orElseThrow()::matches)
                .containsExactly("mqtt.messages");
    }

    @Test
    void matchesTheSameNamesAsTheExpression() {
        List<String> parts = List.of(
                "a", "a", "b", "\\.", ".", "*", "?", "{0}", "|", "(", ")", "(?i)", "(?:", "[(]", "\\(", "\\Q", "\\E",
                "^", "$", ".*");
        List<String> names = List.of("a", "b", "A", "aa", "ab", "ba", "a.", "a.b", "aB", "aab", "bb");
        Random random = new Random(1);
        for (int i = 0; i < 30_000; i++) {
            String regex = random.ints(1 + random.nextInt(6), 0, parts.size())
                    .mapToObj(parts::get)
                    .collect(Collectors.joining());
            ScanPattern.of(regex)
                    .ifPresent(pattern -> assertThat(
                                    names.stream().filter(pattern::matches).toList())
                            .as(regex)
                            .isEqualTo(names.stream()
                                    .filter(ClientPattern.compile(regex)::matches)
                                    .toList()));
        }
    }
}
