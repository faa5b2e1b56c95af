package io.braid.cli.node;

import io.braid.cli.console.ConsoleCommand;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "start",
        description = "Start a node in the foreground. SIGTERM or Ctrl-C shuts it down cleanly; a second signal"
                + " stops it immediately.",
        sortOptions = false)
public final class StartCommand extends ConsoleCommand {

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "The node's properties file. See docs/reference/configuration.md for the keys.")
    private Path file;

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "Set a configuration key, overriding the file.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "The data directory. Same as --set log.dirs=DIR. Default: ./braid-data.")
    private String data;

    @Option(
            names = "--check",
            description =
                    "Validate the configuration, its certificates and its directories, print the node's addresses,"
                            + " and exit without starting.")
    private boolean check;

    private final NodeLauncher launcher;

    public StartCommand(NodeLauncher launcher) {
        this.launcher = launcher;
    }

    @Override
    protected void run() throws InterruptedException {
        NodeProcess process = new NodeProcess(console, launcher);
        StartArguments arguments = new StartArguments(file, settings, data);
        if (check) {
            process.check(arguments);
        } else {
            process.run(arguments);
        }
    }
}
