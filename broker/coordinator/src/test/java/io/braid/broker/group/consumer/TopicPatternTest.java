package io.braid.broker.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicPatternTest {
    @ParameterizedTest
    @CsvSource({
        "__consumer_offsets, true",
        "__.*, true",
        "^__consumer_offsets$, true",
        "(__consumer_offsets|orders), true",
        ".*|__.*, true",
        "__transaction_state, false",
        ".*, false",
    })
    void internalTopicMatchesOnlyPatternsThatContainItsPrefix(String regex, boolean matches) {
        assertThat(TopicPattern.compile(regex).matches("__consumer_offsets", true))
                .isEqualTo(matches);
    }
}
