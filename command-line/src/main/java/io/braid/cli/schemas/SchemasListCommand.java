package io.braid.cli.schemas;

import static io.braid.broker.schema.remote.RegistryTransport.segment;
import static io.braid.broker.schema.remote.RegistryTransport.versionsPath;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.cli.console.CliException;
import io.braid.protocol.json.Fields;
import java.io.IOException;
import java.util.NavigableSet;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "list", description = "List the latest version of each subject, or all versions of one subject.")
final class SchemasListCommand extends RegistryCommand {
    @Parameters(paramLabel = "SUBJECT", arity = "0..1", description = "The subject whose versions to list.")
    private Optional<String> subject = Optional.empty();

    @Option(names = "--prefix", paramLabel = "TEXT", description = "Only subjects whose names start with TEXT.")
    private String prefix = "";

    @Option(names = "--deleted", description = "Include soft-deleted subjects and versions.")
    private boolean deleted;

    @Override
    void run(RegistryApi registry) throws IOException {
        if (subject.isEmpty()) {
            for (JsonNode name : registry.get("/subjects?deleted=" + deleted + "&subjectPrefix=" + segment(prefix))) {
                // "latest" could follow an alias to another subject.
                NavigableSet<Integer> versions = registry.versions(name.asText(), deleted);
                if (!versions.isEmpty()) {
                    printVersion(registry.version(name.asText(), versions.last().toString()));
                }
            }
        } else if (prefix.isEmpty()) {
            for (JsonNode version : registry.get(versionsPath(subject.get()) + "?deleted=" + deleted)) {
                printVersion(registry.version(subject.get(), version.asText()));
            }
        } else {
            throw CliException.usage("pass either a subject or --prefix");
        }
    }

    private void printVersion(JsonNode version) {
        Fields summary = SchemaLines.summary(version);
        printRow(summary);
    }
}
