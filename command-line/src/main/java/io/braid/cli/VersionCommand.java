package io.braid.cli;

import io.braid.cli.console.ConsoleCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "version", description = "Print the versions of Braid, the Kafka protocol library and Java.")
final class VersionCommand extends ConsoleCommand {

    @Option(names = "--json", description = "Print one JSON object.")
    private boolean json;

    @Override
    protected boolean json() {
        return json;
    }

    @Override
    protected void run() {
        print(Versions.fields(), Versions.text());
    }
}
