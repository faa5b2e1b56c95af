package io.braid.cli;

import io.braid.cli.console.Console;
import io.braid.cli.node.BraidNodeLauncher;

/** The entry point of the {@code braid} command. */
public final class Main {

    private Main() {}

    /** Runs one command line and exits with its exit code. */
    public static void main(String[] arguments) {
        boolean client = arguments.length > 0 && !arguments[0].equals("start");
        if (client && System.getProperty("braid.log.kafka") == null) {
            // The command reports client errors itself, in one line.
            System.setProperty("braid.log.kafka", "OFF");
        }
        System.exit(BraidCommand.run(Console.ofProcess(), new BraidNodeLauncher(), arguments));
    }
}
