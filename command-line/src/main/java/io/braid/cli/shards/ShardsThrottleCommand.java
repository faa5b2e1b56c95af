package io.braid.cli.shards;

import io.braid.broker.config.key.ReplicationKeys;
import io.braid.broker.operations.ConfigChanges;
import io.braid.cli.brokers.BrokerSettings;
import io.braid.cli.connection.ClientCommand;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.console.CliException;
import io.braid.cli.units.Units;
import io.braid.protocol.json.Fields;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "throttle",
        description = {
            "Show or change the replication throttle of running brokers: the total rate at which a"
                    + " broker's replicas catch up, and the number of incoming moves that it copies concurrently.",
            "Without options, shows the current values of each running broker."
        })
final class ShardsThrottleCommand extends ClientCommand {
    private static final String RATE = ReplicationKeys.CATCH_UP_BYTES_PER_SECOND.name();
    /** The key that Kafka's tools set, which applies only to the replicas that topics name. */
    private static final String TOOLS_RATE = ReplicationKeys.FOLLOWER_THROTTLED_RATE.name();

    private static final String NAMED_FIELD = "named-replicas-bytes-per-second";
    private static final String MAX_CONCURRENT = ReplicationKeys.MOVE_MAX_CONCURRENT.name();

    @Option(
            names = "--rate",
            paramLabel = "BYTES",
            converter = Units.Bytes.class,
            description = "The maximum catch-up rate per broker, in bytes per second. Accepts units, as in 50MB.")
    private Optional<Long> rate = Optional.empty();

    @Option(
            names = "--at-once",
            paramLabel = "N",
            description = "The maximum number of shards that a broker copies concurrently.")
    private Optional<Integer> atOnce = Optional.empty();

    @Option(names = "--reset", description = "Revert both limits to the values in the brokers' configuration files.")
    private boolean reset;

    @Option(
            names = "--broker",
            paramLabel = "ID",
            description = "Only this broker. Default: all brokers, replacing any per-broker values.")
    private Optional<Integer> broker = Optional.empty();

    @Override
    protected void run() throws InterruptedException, ExecutionException {
        List<AlterConfigOp> operations = operations();
        if (reset && (rate.isPresent() || atOnce.isPresent())) {
            throw CliException.usage("--reset cannot be combined with --rate or --at-once");
        }
        Admin admin = connect(ClientOptions.SHORT_TIMEOUTS);
        List<ConfigResource> running = BrokerSettings.running(admin, broker);
        if (running.isEmpty()) {
            throw CliException.failed("broker " + broker.orElseThrow() + " is not running");
        }
        if (!operations.isEmpty()) {
            Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
            changes.put(BrokerSettings.resource(broker), operations);
            if (broker.isEmpty()) {
                // A per-broker value would override the cluster-wide default.
                running.forEach(one -> changes.put(one, unset(operations)));
            }
            admin.incrementalAlterConfigs(changes).all().get();
        }
        // The values may be briefly stale, until the broker's next metadata update.
        BrokerSettings.describe(admin, running).forEach(this::show);
    }

    private List<AlterConfigOp> operations() {
        Map<String, String> set = new LinkedHashMap<>();
        rate.ifPresent(value -> set.put(RATE, value.toString()));
        atOnce.ifPresent(value -> set.put(MAX_CONCURRENT, value.toString()));
        List<String> replaced = rate.isPresent() ? List.of(TOOLS_RATE) : List.of();
        return new ConfigChanges(set, reset ? List.of(RATE, TOOLS_RATE, MAX_CONCURRENT) : replaced).operations();
    }

    private static List<AlterConfigOp> unset(List<AlterConfigOp> operations) {
        return new ConfigChanges(Map.of(), new ConfigChanges(operations).keys()).operations();
    }

    private void show(int id, Config config) {
        long limit = Long.parseLong(config.get(RATE).value());
        long named = namedRate(config);
        Fields line = Fields.of("broker", id)
                .with("bytes-per-second", limit == Long.MAX_VALUE && !json() ? "unlimited" : limit)
                .with("at-once", Integer.parseInt(config.get(MAX_CONCURRENT).value()));
        print(line.withIf(named != Long.MAX_VALUE, NAMED_FIELD, named));
    }

    private static long namedRate(Config config) {
        ConfigEntry ofTools = config.get(TOOLS_RATE);
        return ofTools == null
                ? Long.MAX_VALUE
                : Math.max(ReplicationKeys.MIN_BYTES_PER_SECOND, Long.parseLong(ofTools.value()));
    }
}
