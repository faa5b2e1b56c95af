package io.braid.cli.mirror;

import io.braid.broker.mirror.source.PermittedLogins;
import io.braid.broker.mirror.source.SourceSettings;
import io.braid.broker.mirror.sync.SyncException;
import io.braid.broker.mirror.sync.SyncNote;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Progress;
import io.braid.image.MirrorLink;
import io.braid.image.link.MirrorSource;
import io.braid.image.link.SecretSettings;
import io.braid.protocol.json.Fields;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "plan",
        description = {
            "Show what a link would copy from a source, its size, and what Braid would treat differently. Changes nothing.",
            "If you also name this cluster, with --bootstrap, --profile or --target-config, the plan considers its"
                    + " topics, users and number of brokers."
        })
final class MirrorPlanCommand extends TargetCommand {

    @Mixin
    private SourceOptions source = new SourceOptions();

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "Only the topics that start with this prefix; repeatable. Default: all topics.")
    private List<String> prefixes = new ArrayList<>();

    @Override
    protected void run() {
        String addresses = source.addresses();
        SourceSettings settings =
                SourceSettings.of(addresses, source.settings(console, addresses), PermittedLogins.OF_USER);
        ClientOptions options = source.client(addresses);
        MirrorSource from = new MirrorSource(options.reachable(), SecretSettings.NONE, "");
        MirrorLink link = MirrorLink.of(Uuid.ZERO_UUID, "plan", from, prefixes, MirrorLink.UNLIMITED);
        // The link's own client shows whether the source accepts the settings as a broker would use them.
        try (Admin admin = settings.newAdmin(link.name());
                Admin here = isTargetNamed() ? Admin.create(targetOptions().connected(Map.of())) : null;
                Progress progress = Progress.ofOutput(console, "topics")) {
            MirrorPlan plan = new MirrorPlan(link, admin, Optional.ofNullable(here));
            Map<String, Object> total = plan.read(topic -> {
                printItem("topic", topic);
                progress.add(1);
            });
            plan.notes().forEach(this::print);
            printItem("total", total);
        } catch (SyncException e) {
            throw CliException.failed(e.getMessage());
        }
    }

    private void printItem(String type, Map<String, Object> fields) {
        Fields json = Fields.of("type", type).withAll(fields);
        Map<String, Object> flat = new LinkedHashMap<>(fields);
        if (flat.remove("settings") instanceof Map<?, ?> settings) {
            settings.forEach((key, value) -> flat.put(key.toString(), value));
        }
        print(json, (type.equals("total") ? "total: " : "") + Fields.text(flat));
    }

    private void print(SyncNote note) {
        print(
                Fields.of("type", "note")
                        .with("kind", note.kind().label())
                        .with("subject", note.subject())
                        .with("message", note.message())
                        .with("command", note.command()),
                "note: " + note.text());
    }
}
