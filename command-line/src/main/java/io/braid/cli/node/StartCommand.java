package io.braid.cli.node;

import io.braid.cli.console.Console;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs a node in the foreground until it is told to stop. */
@Command(
        name = "start",
        description =
                "Starts a node in the foreground. SIGTERM and Ctrl-C stop it in order; a second one stops it at once.",
        sortOptions = false)
public final class StartCommand implements Callable<Integer> {

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "Properties file; its keys: docs/reference/configuration.md.")
    private Path file;

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "Sets a key; wins over the file.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Directory of the data; short for --set log.dirs=DIR. Default: ./braid-data.")
    private String data;

    private final Console console;
    private final NodeLauncher launcher;

    public StartCommand(Console console, NodeLauncher launcher) {
        this.console = console;
        this.launcher = launcher;
    }

    @Override
    public Integer call() throws InterruptedException {
        return new NodeProcess(console, launcher).run(new StartArguments(file, settings, data));
    }
}
