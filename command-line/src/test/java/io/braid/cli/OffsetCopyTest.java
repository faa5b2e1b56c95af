package io.braid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Resets groups to the offsets of a file or another group. */
class OffsetCopyTest {
    private static TestNode node;
    private static Path file;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        node = TestNode.start(data.resolve("node"));
        file = data.resolve("offsets");
        for (String topic : new String[] {"a", "b"}) {
            CommandLineRun.withInput("x\n".repeat(10), "produce", topic, "--bootstrap", node.bootstrap());
        }
        run("groups reset source --topic a --topic b --to 4");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static CommandLineRun run(String command) {
        return CommandLineRun.withInput("", (command + " --bootstrap " + node.bootstrap()).split(" "));
    }

    private static CommandLineRun reset(String group, String text) throws IOException {
        return CommandLineRun.withInput(
                "",
                "groups",
                "reset",
                group,
                "--from-file",
                Files.writeString(file, text).toString(),
                "--bootstrap",
                node.bootstrap());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a,0,3\n\n",
                "a 0 3",
                "a\t0\t3\r",
                "# saved\n a , 0 , 3 ,",
                "\uFEFFTopic;Partition;Offset\r\n\"a\";\"0\";\"3\"\r\n;;",
                "other,b,0,9\n\"g, \"\"1\"\"\",a,0,3",
                "[{\"topic\":\"a\",\"partition\":0,\"offset\":3}]"
            })
    void readsFilesAsToolsAndPeopleSaveThem(String text) throws IOException {
        assertThat(reset("g, \"1\"", text).out()).matches("reset a partition=0 from=. to=3\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "b,0 | line 2: a row must",
                "b,0,1 234 | line 2: a row must",
                "b;0;1,234 | line 2: a row must",
                "b,0,1,234 | line 2: some rows have three columns",
                "b,0,-1 | offset must",
                "b,0,1.2E+11 | offset must",
                "a,0,2 | offsets 1 and 2",
                "b,7,1 | nothing was changed",
                "missing,0,1 | nothing was changed"
            })
    void oneBadRowPreventsEveryChange(String row, String problem) throws IOException {
        CommandLineRun reset = reset("source", "a,0,1\n" + row);

        assertThat(reset.err()).contains(problem);
        assertThat(reset.code()).isNotZero();
        assertThat(run("groups describe source").out()).contains("topic=a partition=0 committed=4");
    }

    @Test
    void copiesAGroupAndRestoresItsSavedOffsets() throws IOException {
        assertThat(run("groups reset copy --from-group source --topic b --dry-run")
                        .out())
                .isEqualTo("would reset b partition=0 from=- to=4\n");
        assertThat(run("groups reset copy --from-group source").out().lines())
                .hasSize(2)
                .allMatch(line -> line.endsWith("from=- to=4"));
        String saved = run("groups describe copy --json").out();
        assertThat(reset("copy", "a,0,99").err()).contains("offset 99 is out of range");

        assertThat(reset("copy", saved).out()).contains("a partition=0 from=10 to=4");
        assertThat(reset("other", saved).err()).contains("no offsets for group other");
    }

    @Test
    void sourceMustHaveCommittedOffsets() {
        assertThat(run("queues reset workers --from-group source").out()).contains("to=4");
        assertThat(run("groups reset none --from-group workers").err()).contains("workers is a share group");
        assertThat(run("groups reset none --from-group typo").err()).contains("group typo");
        assertThat(run("groups reset none --from-group source --topic a --topic c")
                        .err())
                .contains("no offsets for c");
    }
}
