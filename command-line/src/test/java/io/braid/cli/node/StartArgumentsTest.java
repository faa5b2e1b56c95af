package io.braid.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StartArgumentsTest {

    @Test
    void parsesCommonStartArguments() {
        assertThat(StartArguments.plain("start")).contains(new StartArguments(null, Map.of(), null));
        assertThat(StartArguments.plain(
                        "start", "--config", "n.properties", "--set", "a=b=c", "--data", "d", "--set", "e="))
                .contains(new StartArguments(Path.of("n.properties"), Map.of("a", "b=c", "e", ""), "d"));
        assertThat(StartArguments.plain("start", "--set", "a=1", "--set", "a=2"))
                .contains(new StartArguments(null, Map.of("a", "2"), null));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "topics list x",
                "start --help",
                "start --set",
                "start --set a",
                "start --set =a",
                "start --set=a=b",
                "start --data -x",
                "start --data a --data b",
                "start --config a --config b",
                "start --config @file",
                "start --sett a=b",
                "start a b"
            })
    void leavesOtherFormsToPicocli(String line) {
        assertThat(StartArguments.plain(line.split(" "))).isEmpty();
    }
}
