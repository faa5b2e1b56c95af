package io.braid.cli.queues;

import io.braid.broker.config.QueueSettings;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.connection.TopicsClient;
import io.braid.cli.console.Console;
import io.braid.cli.console.DryRun;
import io.braid.cli.console.ExitCode;
import io.braid.cli.console.Fields;
import io.braid.cli.units.Units;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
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
            "The group need not exist yet. Set share.auto.offset.reset before its first fetch."
        },
        sortOptions = false)
final class QueuesConfigureCommand implements Callable<Integer> {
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

    @Mixin
    private ClientOptions options = new ClientOptions();

    private final Console console;

    QueuesConfigureCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.GROUP, group);
        List<AlterConfigOp> changes = new ArrayList<>();
        Units.plain(configs)
                .forEach((key, value) ->
                        changes.add(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET)));
        deleted.forEach(key -> changes.add(new AlterConfigOp(new ConfigEntry(key, ""), AlterConfigOp.OpType.DELETE)));
        try (TopicsClient client = TopicsClient.connect(console, options)) {
            if (changes.isEmpty()) {
                show(client.admin(), resource);
            } else {
                alter(client.admin(), resource, changes);
            }
        }
        return ExitCode.DONE;
    }

    private void alter(Admin admin, ConfigResource resource, List<AlterConfigOp> changes) {
        KafkaFutures.await(admin.incrementalAlterConfigs(
                        Map.of(resource, changes), new AlterConfigsOptions().validateOnly(dryRun.isSet()))
                .all());
        options.print(
                console,
                Fields.of("group", group, "outcome", dryRun.outcome("configured")),
                dryRun.verb("configure", "configured") + " " + group);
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
        options.print(
                console,
                Fields.of("group", group, "key", entry.name(), "value", entry.value(), "source", source),
                "source=" + source + " " + entry.name() + "=" + Objects.toString(entry.value(), ""));
    }
}
