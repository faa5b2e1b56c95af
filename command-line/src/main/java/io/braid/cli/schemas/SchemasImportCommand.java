package io.braid.cli.schemas;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.schema.remote.RegistryTransport;
import io.braid.cli.connection.Profiles;
import io.braid.cli.connection.RegistrySettings;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Progress;
import io.braid.protocol.json.Fields;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "import",
        description = {
            "Copy another registry with its ids, GUIDs, versions and settings.",
            "The source is only read. Repeat the command to copy later changes. It exits with 1 if it omits anything."
        })
final class SchemasImportCommand extends RegistryCommand {
    private static final int MAX_RESPONSE_BYTES = 32 << 20;

    @Parameters(paramLabel = "URL", description = "The URL of a Confluent-compatible registry.")
    private String url;

    @Option(
            names = "--source-config",
            paramLabel = "FILE",
            description = "A properties file with the source's basic.auth.user.info and schema.registry.timeout.ms.")
    private Optional<Path> file = Optional.empty();

    @Override
    void run(RegistryApi target) throws IOException {
        RegistryTransport http = RegistrySettings.external(
                        Optional.of(url), file.map(Profiles::read).orElse(Map.of()))
                .orElseThrow(() -> CliException.usage("URL must not be empty"));
        RegistryApi source = new RegistryApi((method, path, json) ->
                http.get(path, NodeRuntime.SYSTEM.nowNs() + http.timeout().toNanos(), MAX_RESPONSE_BYTES));
        List<String> subjects = subjects(source);
        Fields totals;
        try (Progress progress = Progress.ofWork(console, "versions checked")) {
            totals = new RegistryImport(source, target, progress, this::fail, console::error).copy(subjects);
        }
        print(totals);
    }

    private List<String> subjects(RegistryApi source) {
        try {
            JsonNode names = source.get("/subjects?deleted=true");
            if (!names.isArray()) {
                throw new IOException("the response is not a list");
            }
            return names.valueStream().map(JsonNode::asText).distinct().toList();
        } catch (IOException e) {
            throw CliException.failed(
                    "cannot list the subjects of " + url + ": " + e.getMessage()
                            + "; check the URL, and pass credentials with --source-config",
                    e);
        }
    }
}
