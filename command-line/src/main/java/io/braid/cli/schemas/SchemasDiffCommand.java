package io.braid.cli.schemas;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.cli.console.CliException;
import io.braid.protocol.json.Fields;
import io.braid.protocol.json.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "diff", description = "Show the lines that changed between two versions of a subject.")
final class SchemasDiffCommand extends RegistryCommand {
    @Parameters(index = "0", paramLabel = "SUBJECT", description = "The subject.")
    private String subject;

    @Parameters(
            index = "1",
            paramLabel = "OLD",
            arity = "0..1",
            description = "Default: the version before the latest.")
    private Optional<String> from = Optional.empty();

    @Parameters(index = "2", paramLabel = "NEW", arity = "0..1", description = "Default: the latest version.")
    private String to = "latest";

    @Override
    void run(RegistryApi registry) throws IOException {
        JsonNode after = registry.version(subject, to);
        String name = after.path("subject").asText();
        Integer previous =
                registry.versions(name, false).lower(after.path("version").asInt());
        if (from.isEmpty() && previous == null) {
            throw CliException.failed("subject " + name + " has only one version; see braid schemas show");
        }
        JsonNode before = registry.version(name, from.orElse(String.valueOf(previous)));
        List<String> lines = SchemaLines.diff(lines(before), lines(after));
        if (json()) {
            console.line(Json.of(Fields.of("old", SchemaLines.summary(before))
                    .with("new", SchemaLines.summary(after))
                    .with("lines", lines)));
        } else {
            console.line("--- " + Fields.text(SchemaLines.summary(before)));
            console.line("+++ " + Fields.text(SchemaLines.summary(after)));
            lines.forEach(console::line);
        }
    }

    private static List<String> lines(JsonNode schema) {
        List<String> lines = new ArrayList<>(SchemaLines.references(schema));
        Stream.of("metadata", "ruleSet").filter(schema::has).forEach(name -> lines.add(name + " " + schema.get(name)));
        lines.addAll(SchemaLines.text(schema));
        return lines;
    }
}
