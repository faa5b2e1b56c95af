package io.braid.cli.schemas;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.schema.remote.RegistryTransport;
import io.braid.cli.console.CliException;
import io.braid.protocol.json.Fields;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "show", description = "Print a schema. Its version, id and references go to standard error.")
final class SchemasShowCommand extends RegistryCommand {
    @Parameters(index = "0", paramLabel = "SUBJECT", arity = "0..1", description = "The subject, such as orders-value.")
    private Optional<String> subject = Optional.empty();

    @Parameters(index = "1", paramLabel = "VERSION", arity = "0..1", description = "The version. Default: latest.")
    private String version = "latest";

    @Option(names = "--id", paramLabel = "ID", description = "Select the schema by its id or GUID instead.")
    private Optional<String> id = Optional.empty();

    @Override
    void run(RegistryApi registry) throws IOException {
        if (subject.isPresent() == id.isPresent()) {
            throw CliException.usage("pass either a subject or --id; see braid schemas show --help");
        }
        JsonNode schema = subject.isPresent()
                ? registry.version(subject.get(), version)
                : registry.get((id.get().contains("-") ? "/schemas/guids/" : "/schemas/ids/")
                        + RegistryTransport.segment(id.get()));
        if (json()) {
            console.line(schema.toString());
            return;
        }
        console.error(Fields.text(SchemaLines.summary(schema)));
        SchemaLines.references(schema).forEach(console::error);
        SchemaLines.text(schema).forEach(console::line);
    }
}
