package io.braid.cli.schemas;

import static io.braid.broker.schema.remote.RegistryTransport.versionsPath;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.config.value.TextFile;
import io.braid.broker.schema.SchemaFormat;
import io.braid.broker.schema.SchemaSelector;
import io.braid.cli.console.CliException;
import io.braid.protocol.json.Fields;
import io.braid.protocol.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Base class of the commands that send a schema file to a subject. */
abstract class SchemaFileCommand extends RegistryCommand {
    @Parameters(index = "0", paramLabel = "SUBJECT", description = "The subject, such as orders-value.")
    String subject;

    @Parameters(index = "1", paramLabel = "FILE", description = "The schema file.")
    private Path file;

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            description = "avro, protobuf or json. Optional for .avsc and .proto files, and for JSON with a $schema.")
    private Optional<SchemaFormat> type = Optional.empty();

    @Option(
            names = "--reference",
            paramLabel = "NAME=SUBJECT:VERSION",
            description = "The version that provides an Avro type, a Protobuf import or a JSON $ref. Repeatable.")
    private List<String> references = new ArrayList<>();

    /** Returns the request body. */
    String read() throws IOException {
        String text = TextFile.read(file);
        return Json.of(Fields.of("schemaType", type.orElseGet(() -> inferType(text)))
                .with("schema", text)
                .with(
                        "references",
                        references.stream().map(SchemaFileCommand::reference).toList()));
    }

    /** The extension .json is not enough, because Avro schemas also use it. */
    private SchemaFormat inferType(String text) {
        String name = file.toString().toLowerCase(Locale.ROOT);
        if (name.endsWith(".avsc")) {
            return SchemaFormat.AVRO;
        } else if (name.endsWith(".proto")) {
            return SchemaFormat.PROTOBUF;
        } else if (text.contains("\"$schema\"") && text.contains("json-schema.org")) {
            return SchemaFormat.JSON;
        }
        throw CliException.usage("cannot infer the schema type of " + file + "; pass --type avro, protobuf or json");
    }

    private static Fields reference(String text) {
        if (!text.matches("[^=]+=.+:([1-9][0-9]{0,8}|latest)")) {
            throw CliException.usage("--reference must be NAME=SUBJECT:VERSION or NAME=SUBJECT:latest, not " + text);
        }
        String[] parts = text.split("=", 2);
        SchemaSelector target = SchemaSelector.parse(parts[1]).orElseThrow();
        return Fields.of("name", parts[0]).with("subject", target.subject()).with("version", target.version());
    }

    @Command(name = "register", description = "Add a version to a subject, unless the subject already has the schema.")
    static final class Register extends SchemaFileCommand {
        @Override
        void run(RegistryApi registry) throws IOException {
            Fields version = SchemaLines.summary(registry.send("POST", versionsPath(subject), read()));
            print(version);
        }
    }

    @Command(name = "check", description = "Test whether a subject would accept a schema, and exit with 1 if not.")
    static final class Check extends SchemaFileCommand {
        @Override
        void run(RegistryApi registry) throws IOException {
            JsonNode result = registry.send("POST", "/compatibility" + versionsPath(subject) + "?verbose=true", read());
            boolean compatible = result.path("is_compatible").asBoolean();
            List<String> reasons =
                    result.path("messages").valueStream().map(JsonNode::asText).toList();
            if (compatible && registry.versions(subject, false).isEmpty()) {
                console.error("subject " + subject + " has no version to compare with");
            }
            print(
                    Fields.of("subject", subject).with("compatible", compatible).with("reasons", reasons),
                    compatible ? "compatible" : "incompatible: " + String.join("; ", reasons));
            failUnless(compatible);
        }
    }
}
