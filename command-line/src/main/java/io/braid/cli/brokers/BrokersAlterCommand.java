package io.braid.cli.brokers;

import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.NearestName;
import io.braid.broker.operations.ConfigChanges;
import io.braid.cli.catalog.ConfigEditor;
import io.braid.cli.connection.ClientCommand;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Confirmation;
import io.braid.cli.console.DryRun;
import io.braid.cli.units.Units;
import io.braid.protocol.json.Fields;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "alter",
        description = {
            "Change the dynamic configuration of one broker, or the default for all brokers.",
            "The change survives restarts and overrides the brokers' configuration files."
        })
final class BrokersAlterCommand extends ClientCommand {

    @Parameters(paramLabel = "ID", arity = "0..1", description = "The id of a running broker.")
    private Optional<Integer> id = Optional.empty();

    @Option(names = "--all", description = "Change the default for all brokers, including future ones.")
    private boolean all;

    @Option(names = "--config", paramLabel = "KEY=VALUE", description = "Set a config, such as log.retention.ms=7d.")
    private Map<String, String> configs = new LinkedHashMap<>();

    @Option(names = "--delete-config", paramLabel = "KEY", description = "Remove a dynamic config.")
    private List<String> deleted = new ArrayList<>();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Override
    protected void run() {
        if (id.isPresent() == all) {
            throw CliException.usage("specify either a broker id or --all");
        }
        if (configs.isEmpty() && deleted.isEmpty()) {
            throw CliException.usage("nothing to alter: specify --config or --delete-config");
        }
        ConfigChanges changes = new ConfigChanges(Units.plain(configs), deleted);
        Admin admin = connect(ClientOptions.SHORT_TIMEOUTS);
        SortedMap<Integer, Config> running = BrokerSettings.of(admin, id);
        checkKeys(running.values());
        new ConfigEditor(admin, BrokerSettings.resource(id), changes)
                .confirmAndApply(console, options, confirmation, dryRun.isSet());
        configs.keySet().forEach(key -> warnIfIneffective(key, running));
        String subject = id.map(one -> "broker " + one).orElse("all brokers");
        printChange(dryRun, "alter", "altered", Fields.of("broker", id.orElse(null)), subject);
    }

    /** Rejects misspelled keys, which brokers store without complaint, as Kafka's do. */
    private void checkKeys(Collection<Config> running) {
        List<ConfigEntry> entries =
                running.stream().flatMap(config -> config.entries().stream()).toList();
        Set<String> known = entries.stream()
                .filter(entry -> entry.type() != ConfigEntry.ConfigType.UNKNOWN)
                .map(ConfigEntry::name)
                .collect(Collectors.toSet());
        Stream<String> stale = deleted.stream()
                .filter(key -> entries.stream().noneMatch(entry -> entry.name().equals(key)));
        Stream.concat(configs.keySet().stream(), stale)
                .filter(key -> !known.contains(key))
                .findFirst()
                .ifPresent(key -> {
                    throw CliException.usage(key + ": unknown broker key; "
                            + NearestName.of(key, known)
                                    .map(meant -> "did you mean " + meant + "?")
                                    .orElse("see braid brokers configs --all-configs"));
                });
    }

    private void warnIfIneffective(String key, Map<Integer, Config> running) {
        NodeKeys.TABLE
                .find(key)
                .flatMap(ConfigKey::ignored)
                .ifPresent(reason -> console.error(key + " has no effect. " + reason));
        running.forEach((broker, config) -> {
            if (all
                    && config.get(key) != null
                    && config.get(key).source() == ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG) {
                console.error("broker " + broker + " overrides " + key + "; run 'braid brokers alter " + broker
                        + " --delete-config " + key + "'");
            }
        });
    }
}
