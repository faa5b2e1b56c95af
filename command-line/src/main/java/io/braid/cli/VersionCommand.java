package io.braid.cli;

import io.braid.cli.console.Console;
import io.braid.cli.console.ExitCode;
import io.braid.protocol.json.Fields;
import io.braid.protocol.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "version", description = "Print the versions of Braid, the Kafka protocol library and Java.")
final class VersionCommand implements Callable<Integer> {

    @Option(names = "--json", description = "Print one JSON object.")
    private boolean json;

    private final Console console;

    VersionCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() {
        Properties build = build();
        Fields version = Fields.of("braid", build.getProperty("version"))
                .with("kafka-clients", build.getProperty("kafka-clients"))
                .with("java", Runtime.version().toString());
        if (json) {
            console.line(Json.of(version));
        } else {
            console.line("braid " + version.get("braid") + " kafka-clients=" + version.get("kafka-clients") + " java="
                    + version.get("java"));
        }
        return ExitCode.DONE;
    }

    private static Properties build() {
        Properties properties = new Properties();
        try (InputStream in = VersionCommand.class.getResourceAsStream("/io/braid/cli/build.properties")) {
            properties.load(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return properties;
    }
}
