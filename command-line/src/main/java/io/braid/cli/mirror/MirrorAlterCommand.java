package io.braid.cli.mirror;

import io.braid.broker.operator.AlterMirrorRequest;
import io.braid.cli.console.CliException;
import io.braid.cli.console.DryRun;
import io.braid.image.link.SecretSettings;
import io.braid.protocol.json.Fields;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "alter",
        description = {
            "Change a link's addresses, credentials, prefixes or rate limit.",
            "--command-config replaces all client properties, and a link with credentials requires it with --from."
        })
final class MirrorAlterCommand extends LinkCommand {

    @Mixin
    private SourceOptions source = new SourceOptions();

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "Replace the link's prefixes; repeat it for each prefix, including the current ones.")
    private List<String> prefixes = new ArrayList<>();

    @Option(names = "--all-topics", description = "Remove the prefixes, so that the link copies all topics.")
    private boolean allTopics;

    @Option(
            names = "--rate",
            paramLabel = "BYTES",
            converter = MirrorCreateCommand.Rate.class,
            description = "The maximum bytes per second for the entire cluster, such as 50MiB, or unlimited.")
    private Optional<Long> rate = Optional.empty();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Override
    protected void run() {
        if (allTopics && !prefixes.isEmpty()) {
            throw CliException.usage("specify --prefix or --all-topics, not both");
        }
        Optional<List<String>> newPrefixes = Optional.of(prefixes).filter(given -> allTopics || !given.isEmpty());
        if (source.named().isEmpty() && !source.hasFile() && newPrefixes.isEmpty() && rate.isEmpty()) {
            throw CliException.usage(
                    "nothing to alter: specify --from, --command-config, --prefix, --all-topics or --rate");
        }
        call(client -> {
            String current = client.mirror(link, 0).bootstrapServers();
            Optional<String> addresses = source.named().filter(given -> !given.equals(current));
            Optional<SecretSettings> settings = source.hasFile()
                    ? Optional.of(SecretSettings.of(source.settings(console, addresses.orElse(current))))
                    : Optional.empty();
            if (!dryRun.isSet()) {
                var properties = new AlterMirrorRequest.Properties(addresses, settings, newPrefixes, rate);
                alter(client, AlterMirrorRequest.alter(link, properties));
            }
            printChange(dryRun, "alter", "altered", Fields.of("link", link), "link " + link);
        });
    }
}
