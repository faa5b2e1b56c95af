package io.braid.cli.topics;

import io.braid.broker.operations.ConfigChanges;
import io.braid.broker.operator.DescribeShardsResponse.PoolTopics;
import io.braid.cli.catalog.ConfigEditor;
import io.braid.cli.connection.ClientCommand;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Confirmation;
import io.braid.cli.console.DryRun;
import io.braid.cli.console.Failure;
import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorException;
import io.braid.cli.units.Units;
import io.braid.controller.Command.AlterPool;
import io.braid.controller.MetadataVersion;
import io.braid.controller.UncleanElections;
import io.braid.protocol.json.Fields;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "alter", description = "Add partitions or replicas to a topic, or change its configuration.")
final class TopicsAlterCommand extends ClientCommand {

    @Parameters(paramLabel = "TOPIC", description = "The topic name.")
    private String name = "";

    @Option(
            names = {"-p", "--partitions"},
            paramLabel = "N",
            description = "Increase the partition count to N.")
    private Optional<Integer> partitions = Optional.empty();

    @Option(
            names = {"-r", "--replication-factor"},
            paramLabel = "N",
            description = "Increase the replication factor to N. Applies to all topics in the topic's pool; 'braid"
                    + " topics move' changes only one topic.")
    private Optional<Integer> replicationFactor = Optional.empty();

    @Option(
            names = "--unclean-election",
            arity = "1",
            paramLabel = "true|false",
            description = "Whether an out-of-sync replica may become leader when no in-sync replica is available, which"
                    + " can lose acknowledged records. Applies to a shard only if all its topics allow it.")
    private Optional<Boolean> uncleanElection = Optional.empty();

    @Option(
            names = {"-c", "--config"},
            paramLabel = "KEY=VALUE",
            description = "Set a topic config, such as retention.ms=7d.")
    private Map<String, String> configs = new LinkedHashMap<>();

    @Option(names = "--delete-config", paramLabel = "KEY", description = "Reset a topic config to its default.")
    private List<String> deleted = new ArrayList<>();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(15);

    @Override
    protected void run() {
        if (partitions.isEmpty() && configs.isEmpty() && deleted.isEmpty() && !altersPool()) {
            throw CliException.usage(
                    "nothing to alter: specify --partitions, --replication-factor, --unclean-election, --config"
                            + " or --delete-config");
        }
        configs = new LinkedHashMap<>(Units.plain(configs));
        uncleanElection.ifPresent(unclean -> configs.put(UncleanElections.TOPIC_KEY, unclean.toString()));
        if (uncleanElection.orElse(false)) {
            requireElectionsPerTopic();
        }
        Admin admin = connect(ClientOptions.SHORT_TIMEOUTS);
        try {
            ConfigChanges changes = new ConfigChanges(configs, deleted);
            if (!changes.isEmpty()) {
                ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, name);
                new ConfigEditor(admin, topic, changes).confirmAndApply(console, options, confirmation, dryRun.isSet());
            }
            partitions.ifPresent(count -> addPartitions(admin, count));
        } catch (KafkaException e) {
            throw CliException.failed(Failure.ofTopic(name, e), e);
        }
        alterPool();
        ClientLimits.warning(name, partitions.orElse(0)).ifPresent(console::error);
        printChange(dryRun, "alter", "altered", Fields.of("topic", name), name);
    }

    private void requireElectionsPerTopic() {
        try (OperatorClient operator = new OperatorClient(options.brokers(), RESPONSE_TIMEOUT, options.security())) {
            if (operator.describe("").image().metadataVersion() < MetadataVersion.UNCLEAN_TOPICS) {
                throw CliException.failed("unclean elections per topic require metadata.version "
                        + MetadataVersion.UNCLEAN_TOPICS + "; run braid features upgrade");
            }
        } catch (OperatorException e) {
            throw CliException.failed("topic " + name + ": " + e.getMessage(), e);
        }
    }

    private boolean altersPool() {
        return replicationFactor.isPresent() || uncleanElection.isPresent();
    }

    private void alterPool() {
        if (altersPool()) {
            try (OperatorClient operator =
                    new OperatorClient(options.brokers(), RESPONSE_TIMEOUT, options.security())) {
                for (PoolTopics pool : operator.describe(name).topics()) {
                    if (!dryRun.isSet()) {
                        // Below metadata.version 17, the pool's own setting applies.
                        Optional<Boolean> off = uncleanElection.filter(unclean -> !unclean);
                        operator.submit(new AlterPool(pool.poolId(), replicationFactor.orElse(0), off));
                    }
                    printAffectedTopics(pool);
                }
            } catch (OperatorException e) {
                throw CliException.failed("topic " + name + ": " + e.getMessage(), e);
            }
        }
    }

    /** Prints the other topics that the change affects, because they share the pool's shards. */
    private void printAffectedTopics(PoolTopics pool) {
        List<String> others =
                pool.names().stream().filter(other -> !other.equals(name)).toList();
        String more = pool.count() - 1 > others.size() ? ", ..." : "";
        String neighbors = (pool.count() - 1) + " other topics"
                + (others.isEmpty() ? "" : ": " + String.join(", ", others)) + more;
        String has = dryRun.isSet() ? " would have " : " now has ";
        List<String> altered = new ArrayList<>();
        replicationFactor.ifPresent(factor -> altered.add(
                "pool " + pool.poolId() + has + "replication factor " + factor + ", which also affects " + neighbors));
        uncleanElection.ifPresent(unclean -> altered.add("topic " + name + has + "unclean election "
                + (unclean
                        ? "on, but only in shards whose topics all allow it; pool " + pool.poolId() + " has "
                                + neighbors
                        : "off")));
        String line = String.join("\n", altered);
        print(
                Fields.of("pool", pool.poolId())
                        .with("replication-factor", replicationFactor)
                        .with("unclean-election", uncleanElection)
                        .with("other-topics", pool.count() - 1)
                        .with("names", others),
                line);
    }

    private void addPartitions(Admin admin, int count) {
        CreatePartitionsOptions mode = new CreatePartitionsOptions().validateOnly(dryRun.isSet());
        KafkaFutures.await(admin.createPartitions(Map.of(name, NewPartitions.increaseTo(count)), mode)
                .all());
    }
}
