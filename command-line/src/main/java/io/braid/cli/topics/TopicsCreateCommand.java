package io.braid.cli.topics;

import io.braid.broker.config.key.TopicKeys;
import io.braid.cli.connection.Chunks;
import io.braid.cli.connection.ClientCommand;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Failure;
import io.braid.cli.units.Units;
import io.braid.protocol.json.Fields;
import io.braid.protocol.keys.KeyPartitioner;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.TopicExistsException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "create", description = "Create topics.")
final class TopicsCreateCommand extends ClientCommand {

    @Parameters(paramLabel = "TOPIC", arity = "1..*", description = "The topic names.")
    private List<String> names = new ArrayList<>();

    @Option(
            names = {"-p", "--partitions"},
            paramLabel = "N",
            description = "The number of partitions. Default: the broker's num.partitions.")
    private Optional<Integer> partitions = Optional.empty();

    @Option(
            names = {"-r", "--replication-factor"},
            paramLabel = "N",
            description = "The number of replicas. Default: the broker's default.replication.factor.")
    private Optional<Short> replicationFactor = Optional.empty();

    @Option(
            names = "--view-of",
            paramLabel = "PREFIX",
            description = "Create a view: a topic that exposes the records of all topics with this name prefix.")
    private Optional<String> viewOf = Optional.empty();

    @Option(
            names = {"-c", "--config"},
            paramLabel = "KEY=VALUE",
            description = "A topic config, such as retention.ms=7d. See docs/reference/configuration.md.")
    private Map<String, String> configs = new LinkedHashMap<>();

    @Option(names = "--if-not-exists", description = "Do not fail if a topic already exists.")
    private boolean ifNotExists;

    @Option(
            names = {"--validate-only", "--dry-run"},
            description = "Only check whether the topics could be created.")
    private boolean validateOnly;

    @Override
    protected void run() throws InterruptedException {
        configs = Units.plain(configs);
        if (partitions.orElse(1) > 1
                && Boolean.parseBoolean(configs.get(TopicKeys.KEY_INDEX.name()))
                && !configs.containsKey(KeyPartitioner.CONFIG)) {
            throw CliException.usage("key.index with " + partitions.get() + " partitions needs key.partitioner, or"
                    + " producers can put one key in several partitions, which loses its order; add --config"
                    + " key.partitioner=murmur2 for Java or franz-go, crc32 for librdkafka, fnv1a for Sarama, or none");
        }
        viewOf.ifPresent(prefix -> configs.put("view.of", prefix));
        List<NewTopic> topics = names.stream()
                .distinct()
                .map(name -> new NewTopic(name, partitions, replicationFactor).configs(configs))
                .toList();
        Admin admin = connect(ClientOptions.SHORT_TIMEOUTS);
        for (List<NewTopic> some : Chunks.of(topics, Chunks.NAMES)) {
            CreateTopicsResult result = admin.createTopics(some, new CreateTopicsOptions().validateOnly(validateOnly));
            Map<String, KafkaFuture<Void>> outcomes = result.values(); // builds a new map on each call
            for (NewTopic topic : some) {
                report(result, topic.name(), outcomes.get(topic.name()));
            }
        }
    }

    private void report(CreateTopicsResult result, String topic, KafkaFuture<Void> outcome)
            throws InterruptedException {
        Fields line = Fields.of("topic", topic);
        try {
            outcome.get();
            line.put("outcome", validateOnly ? "valid" : "created");
            ClientLimits.warning(topic, partitions.orElse(0)).ifPresent(console::error);
            if (!validateOnly) {
                line.put("id", result.topicId(topic).get().toString());
                line.put("partitions", result.numPartitions(topic).get());
                line.put("replicationFactor", result.replicationFactor(topic).get());
            }
        } catch (ExecutionException e) {
            if (!(Failure.root(e) instanceof TopicExistsException)) {
                fail(Failure.ofTopic(topic, e));
                return;
            }
            if (!ifNotExists) {
                fail(Failure.withFix(Failure.ofTopic(topic, e), "choose another name, or pass --if-not-exists"));
                return;
            }
            line.put("outcome", "exists");
        }
        print(line, line.get("outcome") + " " + topic);
    }
}
