package io.braid.cli.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestNode;
import io.braid.cli.CommandLineRun;
import io.braid.cli.Main;
import io.braid.cli.console.ExitCode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class CommandConfigTest {

    private static CommandLineRun run(Path file, String command) {
        return CommandLineRun.withInput(
                "record\n",
                Stream.concat(Arrays.stream(command.split(" ")), Stream.of("--command-config", file.toString()))
                        .toArray(String[]::new));
    }

    /** Runs a group's list command in a new process, and returns its standard error. */
    private static String errorsWithBootstrapVariable(Path file, String group, String address) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                Main.class.getName(),
                group,
                "list",
                "--command-config",
                file.toString());
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        builder.environment().put("BRAID_BOOTSTRAP", address);
        Process process =
                builder.redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
        String errors = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(errors).isZero();
        return errors;
    }

    @Test
    void everyKindOfCommandUsesBootstrapServersFromFile(@TempDir Path directory) throws Exception {
        try (TestNode node = TestNode.start(directory.resolve("data"))) {
            Path file = Files.writeString(directory.resolve("client"), "bootstrap.servers=" + node.bootstrap() + "\n");

            assertThat(run(file, "topics create t").out()).isEqualTo("created t\n");
            assertThat(CommandLineRun.of("topics", "list", "--bootstrap", node.bootstrap())
                            .out())
                    .startsWith("t");
            assertThat(run(file, "produce t").err()).isEmpty();
            assertThat(run(file, "consume t --from-beginning --exit-at-end"))
                    .isEqualTo(new CommandLineRun(0, "record\n", ""));
            assertThat(run(file, "quorum remove 4").code()).isEqualTo(ExitCode.USAGE);
            // The invalid timeout stops the command before it connects to the default port, which this test does not
            // own.
            assertThat(run(file, "quorum status --timeout 0").err())
                    .contains("querying the local controller", "--timeout must be");
            for (String group : List.of("topics", "brokers")) {
                assertThat(errorsWithBootstrapVariable(file, group, node.adminAddress()))
                        .containsOnlyOnce(file + " overrides BRAID_BOOTSTRAP=" + node.adminAddress());
            }

            Files.writeString(file, Files.readString(file) + "client.id=ops\n");
            CommandLineRun operator = run(file, "brokers list");
            assertThat(operator.code()).isZero();
            assertThat(operator.err())
                    .isEqualTo("braid: client.id in --command-config has no effect on this command\n");
            assertThat(run(file, "topics delete t").out()).isEqualTo("deleted t\n");
        }
    }
}
