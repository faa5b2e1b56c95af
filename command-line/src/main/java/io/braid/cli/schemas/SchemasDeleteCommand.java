package io.braid.cli.schemas;

import static io.braid.broker.schema.remote.RegistryTransport.segment;

import io.braid.cli.console.CliException;
import io.braid.cli.console.Confirmation;
import io.braid.cli.console.DryRun;
import io.braid.protocol.json.Fields;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "delete", description = "Soft-delete a subject or one version. Consumers can still read its schemas.")
final class SchemasDeleteCommand extends RegistryCommand {
    @Parameters(index = "0", paramLabel = "SUBJECT", description = "The subject.")
    private String subject;

    @Parameters(index = "1", paramLabel = "VERSION", arity = "0..1", description = "A version number. Default: all.")
    private Optional<Integer> version = Optional.empty();

    @Option(names = "--permanent", description = "Also remove the schemas, so their records cannot be decoded.")
    private boolean permanent;

    @Option(names = "--force", description = "Soft-delete even if other schemas refer to the versions.")
    private boolean force;

    @Mixin
    private DryRun dryRun = new DryRun();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Override
    void run(RegistryApi registry) throws IOException {
        List<Integer> versions = selected(registry, permanent);
        String name = version.map(number -> "version " + number + " of ").orElse("") + "subject " + subject;
        if (versions.isEmpty()) {
            throw CliException.failed(name + " does not exist or is already deleted; see braid schemas list --deleted");
        }
        String stored = registry.version(subject, versions.get(0).toString())
                .path("subject")
                .asText();
        if (!stored.equals(subject)) {
            throw CliException.failed(subject + " is an alias; to delete the shared subject, name " + stored);
        }
        if (!dryRun.isSet()) {
            confirmation.require(
                    console,
                    permanent
                            ? "permanently deletes " + name + ", and records that use its schemas may become unreadable"
                            : "deletes " + name + ", and topics that validate against it will reject its records");
            String path = "/subjects/" + segment(subject)
                    + version.map(number -> "/versions/" + number).orElse("");
            if (!selected(registry, false).isEmpty()) {
                registry.send("DELETE", force ? path + "?force=true" : path, "");
            }
            if (permanent) {
                registry.send("DELETE", path + "?permanent=true", "");
            }
        }
        Fields fields = Fields.of("subject", subject).with("versions", versions).with("permanent", permanent);
        printChange(dryRun, "delete", "deleted", fields, Fields.text(fields));
    }

    private List<Integer> selected(RegistryApi registry, boolean withDeleted) throws IOException {
        return registry.versions(subject, withDeleted).stream()
                .filter(number -> version.orElse(number).equals(number))
                .toList();
    }
}
