package io.braid.cli.topics;

import io.braid.broker.operator.DescribeShardsResponse.PoolTopics;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.connection.TopicsClient;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Console;
import io.braid.cli.console.DryRun;
import io.braid.cli.console.Fields;
import io.braid.cli.operator.OperatorClient;
import io.braid.cli.units.Units;
import io.braid.controller.Command.AlterPool;
import io.braid.protocol.json.Json;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.common.config.ConfigResource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "alter",
        description = "Add partitions or replicas to a topic, or change its configuration.",
        sortOptions = false)
final class TopicsAlterCommand implements Callable<Integer> {

    @Parameters(paramLabel = "TOPIC", description = "The topic name.")
    private String name = "";

    @Option(names = "--partitions", paramLabel = "N", description = "Increase the partition count to N.")
    private Optional<Integer> partitions = Optional.empty();

    @Option(
            names = "--replication-factor",
            paramLabel = "N",
            description = "Increase the replication factor to N. Applies to all topics in the topic's pool; 'braid"
                    + " topics move' changes only one topic.")
    private Optional<Integer> replicationFactor = Optional.empty();

    @Option(
            names = "--unclean-election",
            arity = "1",
            paramLabel = "true|false",
            description = "Whether an out-of-sync replica may become leader when no in-sync replica is available, which"
                    + " can lose acknowledged records. Applies to all topics in the topic's pool.")
    private Optional<Boolean> uncleanElection = Optional.empty();

    @Option(names = "--config", paramLabel = "KEY=VALUE", description = "Set a topic config, such as retention.ms=7d.")
    private Map<String, String> configs = new LinkedHashMap<>();

    @Option(names = "--delete-config", paramLabel = "KEY", description = "Reset a topic config to its default.")
    private List<String> deleted = new ArrayList<>();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Mixin
    private ClientOptions options = new ClientOptions();

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(15);

    private final Console console;

    TopicsAlterCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws InterruptedException {
        if (partitions.isEmpty() && configs.isEmpty() && deleted.isEmpty() && !altersPool()) {
            throw CliException.usage(
                    "nothing to alter: specify --partitions, --replication-factor, --unclean-election, --config"
                            + " or --delete-config");
        }
        configs = Units.plain(configs);
        try (TopicsClient client = TopicsClient.connect(console, options)) {
            boolean altered = alterConfigs(client) && alterPartitions(client) && alterPool();
            if (altered) {
                ClientLimits.warning(name, partitions.orElse(0)).ifPresent(console::error);
                options.print(
                        console,
                        Fields.of("topic", name, "outcome", dryRun.outcome("altered")),
                        dryRun.verb("alter", "altered") + " " + name);
            }
            return client.exitCode();
        }
    }

    private boolean alterConfigs(TopicsClient client) throws InterruptedException {
        List<AlterConfigOp> operations = new ArrayList<>();
        configs.forEach((key, value) ->
                operations.add(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET)));
        deleted.forEach(
                key -> operations.add(new AlterConfigOp(new ConfigEntry(key, ""), AlterConfigOp.OpType.DELETE)));
        if (operations.isEmpty()) {
            return true;
        }
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, name);
        return client.succeeded(
                name,
                client.admin()
                        .incrementalAlterConfigs(
                                Map.of(topic, operations), new AlterConfigsOptions().validateOnly(dryRun.isSet()))
                        .all());
    }

    private boolean altersPool() {
        return replicationFactor.isPresent() || uncleanElection.isPresent();
    }

    private boolean alterPool() throws InterruptedException {
        if (altersPool()) {
            try (OperatorClient operator =
                    OperatorClient.connect(options.brokers(), RESPONSE_TIMEOUT, options.security())) {
                for (PoolTopics pool : operator.describe(name).topics()) {
                    if (!dryRun.isSet()) {
                        operator.submit(new AlterPool(pool.poolId(), replicationFactor.orElse(0), uncleanElection));
                    }
                    printAffectedTopics(pool);
                }
            } catch (IOException e) {
                throw CliException.failed("topic " + name + ": " + e.getMessage(), e);
            }
        }
        return true;
    }

    /** Prints the other topics that the change affects, because they share the pool's shards. */
    private void printAffectedTopics(PoolTopics pool) {
        List<String> others =
                pool.names().stream().filter(other -> !other.equals(name)).toList();
        String more = pool.count() - 1 > others.size() ? ", ..." : "";
        List<String> altered = new ArrayList<>();
        replicationFactor.ifPresent(factor -> altered.add("replication factor " + factor));
        uncleanElection.ifPresent(unclean -> altered.add("unclean election " + (unclean ? "on" : "off")));
        String line = "pool " + pool.poolId() + (dryRun.isSet() ? " would have " : " now has ")
                + String.join(" and ", altered) + ", which also affects "
                + (pool.count() - 1) + " other topics" + (others.isEmpty() ? "" : ": " + String.join(", ", others))
                + more;
        if (options.json()) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("pool", pool.poolId());
            replicationFactor.ifPresent(factor -> fields.put("replication-factor", factor));
            uncleanElection.ifPresent(unclean -> fields.put("unclean-election", unclean));
            fields.put("other-topics", pool.count() - 1);
            fields.put("names", others);
            console.line(Json.of(fields));
        } else {
            console.line(line);
        }
    }

    private boolean alterPartitions(TopicsClient client) throws InterruptedException {
        return partitions.isEmpty()
                || client.succeeded(
                        name,
                        client.admin()
                                .createPartitions(
                                        Map.of(name, NewPartitions.increaseTo(partitions.get())),
                                        new CreatePartitionsOptions().validateOnly(dryRun.isSet()))
                                .all());
    }
}
