package io.braid.cli;

import io.braid.cli.console.TestConsole;
import java.nio.charset.StandardCharsets;

/**
 * The result of running the command line in this process.
 *
 * @param code the exit code
 */
public record CommandLineRun(int code, String out, String err) {
    /** Runs any command except {@code start}. */
    public static CommandLineRun of(String... arguments) {
        return withInput("", arguments);
    }

    /** Runs a command with the given standard input. */
    public static CommandLineRun withInput(String input, String... arguments) {
        TestConsole console = new TestConsole(input.getBytes(StandardCharsets.UTF_8));
        int code = BraidCommand.run(
                console.console(),
                config -> {
                    throw new IllegalStateException("unexpected attempt to start a node");
                },
                arguments);
        return new CommandLineRun(code, console.out(), console.err());
    }
}
