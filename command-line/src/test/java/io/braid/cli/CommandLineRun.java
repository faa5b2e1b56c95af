package io.braid.cli;

import io.braid.cli.console.TestConsole;
import java.nio.charset.StandardCharsets;

/**
 * One run of the command line in this process.
 *
 * @param code exit code
 */
public record CommandLineRun(int code, String out, String err) {
    /** Runs a command other than start. */
    public static CommandLineRun of(String... arguments) {
        return withInput("", arguments);
    }

    /** The same with something on standard input. */
    public static CommandLineRun withInput(String input, String... arguments) {
        TestConsole console = new TestConsole(input.getBytes(StandardCharsets.UTF_8));
        int code = BraidCommand.run(
                console.console(),
                config -> {
                    throw new IllegalStateException("starts no node");
                },
                arguments);
        return new CommandLineRun(code, console.out(), console.err());
    }
}
