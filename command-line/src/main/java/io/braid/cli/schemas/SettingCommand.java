package io.braid.cli.schemas;

import static io.braid.broker.schema.remote.RegistryTransport.segment;

import io.braid.cli.console.CliException;
import io.braid.protocol.json.Fields;
import io.braid.protocol.json.Json;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Base class of the commands that show or change one setting of a subject, or of the entire registry. */
abstract class SettingCommand extends RegistryCommand {
    @Parameters(paramLabel = "SUBJECT", arity = "0..1", description = "The subject. Default: the global setting.")
    private Optional<String> subject = Optional.empty();

    @Option(names = "--set", paramLabel = "VALUE", description = "Change the setting.")
    private Optional<String> value = Optional.empty();

    @Option(names = "--reset", description = "Remove the setting, so that the global setting or the default applies.")
    private boolean reset;

    /** @param responseField the name of {@code field} in responses */
    final void showOrChange(RegistryApi registry, String root, String field, String responseField, boolean force)
            throws IOException {
        String path = root + subject.map(name -> "/" + segment(name)).orElse("");
        if (subject.filter(String::isEmpty).isPresent()) {
            throw CliException.usage("SUBJECT must not be empty; omit it for the global setting");
        } else if (reset && value.isPresent()) {
            throw CliException.usage("pass either --set or --reset");
        } else if (value.isPresent()) {
            registry.send(
                    "PUT",
                    path + "?force=" + force,
                    Json.of(Map.of(field, value.get().replace('-', '_'))));
        } else if (reset) {
            registry.send("DELETE", path, "");
        } else if (subject.isPresent()
                && registry.versions(subject.get(), true).isEmpty()
                && registry.find(path).isEmpty()) {
            throw CliException.failed(
                    "subject " + subject.get() + " does not exist; to change a setting, pass --set VALUE");
        }
        Fields fields = Fields.of("subject", subject)
                .with(
                        field,
                        registry.get(path + "?defaultToGlobal=true")
                                .path(responseField)
                                .asText());
        print(fields);
    }

    @Command(
            name = "compatibility",
            description = {
                "Show or set the compatibility level.",
                "The levels are backward, forward and full, each optionally with _transitive, and none."
            })
    static final class Compatibility extends SettingCommand {
        @Override
        void run(RegistryApi registry) throws IOException {
            showOrChange(registry, "/config", "compatibility", "compatibilityLevel", false);
        }
    }

    @Command(name = "mode", description = "Show or set the mode: readwrite, readonly, readonly_override or import.")
    static final class Mode extends SettingCommand {
        @Option(names = "--force", description = "Allow the mode import although versions exist.")
        private boolean force;

        @Override
        void run(RegistryApi registry) throws IOException {
            showOrChange(registry, "/mode", "mode", "mode", force);
        }
    }
}
