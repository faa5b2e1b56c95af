package io.braid.cli.queues;

import io.braid.broker.config.key.QueueSettings;
import io.braid.broker.operations.ConfigChanges;
import io.braid.cli.catalog.ConfigEditor;
import io.braid.cli.connection.ClientCommand;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.console.DryRun;
import io.braid.cli.units.Units;
import io.braid.protocol.json.Fields;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "configure",
        description = {
            "Show or change the settings of a share group.",
            "The group need not exist yet. Braid's own workers give it safer defaults than Kafka's share consumers."
        })
final class QueuesConfigureCommand extends ClientCommand {
    @Parameters(paramLabel = "GROUP", description = "The group id.")
    private String group = "";

    @Option(
            names = "--config",
            paramLabel = "KEY=VALUE",
            description = "Set a config, such as share.ordering=key or share.retry.backoff.ms=5s.")
    private Map<String, String> configs = new LinkedHashMap<>();

    @Option(names = "--delete-config", paramLabel = "KEY", description = "Restore the default of a config.")
    private List<String> deleted = new ArrayList<>();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Override
    protected void run() {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.GROUP, group);
        ConfigChanges changes = new ConfigChanges(Units.plain(configs), deleted);
        Admin admin = connect(ClientOptions.SHORT_TIMEOUTS);
        if (changes.isEmpty()) {
            show(admin, resource);
        } else {
            new ConfigEditor(admin, resource, changes).apply(dryRun.isSet());
            printChange(dryRun, "configure", "configured", Fields.of("group", group), group);
        }
    }

    private void show(Admin admin, ConfigResource resource) {
        Config all = KafkaFutures.await(
                admin.describeConfigs(List.of(resource)).values().get(resource));
        all.entries().stream()
                .filter(entry -> QueueSettings.isShareGroupKey(entry.name()))
                .sorted(Comparator.comparing(ConfigEntry::name))
                .forEach(this::print);
    }

    private void print(ConfigEntry entry) {
        String source = entry.source() == ConfigEntry.ConfigSource.DYNAMIC_GROUP_CONFIG ? "group" : "default";
        print(
                Fields.of("group", group)
                        .with("key", entry.name())
                        .with("value", entry.value())
                        .with("source", source),
                "source=" + source + " " + entry.name() + "=" + Objects.toString(entry.value(), ""));
    }
}
