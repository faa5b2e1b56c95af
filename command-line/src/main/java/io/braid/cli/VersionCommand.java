package io.braid.cli;

import io.braid.cli.console.ConsoleCommand;
import io.braid.protocol.json.Fields;
import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;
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
    protected void run() throws IOException {
        Properties build = new Properties();
        try (InputStream in = VersionCommand.class.getResourceAsStream("/io/braid/cli/build.properties")) {
            build.load(in);
        }
        String braid = build.getProperty("version");
        Fields others =
                Fields.of("kafka-clients", build.getProperty("kafka-clients")).with("java", Runtime.version());
        print(Fields.of("braid", braid).withAll(others), "braid " + braid + " " + Fields.text(others));
    }
}
