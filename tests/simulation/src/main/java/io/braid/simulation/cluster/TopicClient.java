package io.braid.simulation.cluster;

import io.braid.broker.operations.RequestSender;
import io.braid.controller.Command;
import io.braid.controller.state.Proposal;
import io.braid.controller.state.ProposalCodec;
import io.braid.controller.state.RequestId;
import io.braid.image.TopicImage;
import io.braid.quorum.message.SubmitCommandRequest;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.ledger.Reader;
import io.braid.simulation.ledger.TopicHistory;
import io.braid.simulation.ledger.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/** Blocking operations on topics, for the threads of the operator's process. */
public record TopicClient(Cluster cluster) {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final long RECHECK_MS = 3_000;

    /** Describes a topic with the default replication factor. A view has -1 partitions. */
    public static NewTopic newTopic(String name, int partitions, String... configs) {
        return new NewTopic(name, Optional.of(partitions), Optional.empty()).configs(Cluster.parse(configs));
    }

    /** Like {@link #create}, and starts the topic's history in the ledger. */
    public TopicHistory createChecked(String name, int partitions, String... configs) throws Exception {
        return cluster.ledger.add(name, create(name, partitions, configs).partitionCount());
    }

    /** Creates a topic unless it exists, and retries through faults. */
    public TopicImage create(String name, int partitions, String... configs) throws Exception {
        NewTopic topic = newTopic(name, partitions, configs);
        cluster.world.await("the creation of " + name, () -> {
            cluster.changes().create(topic);
            return cluster.image().topic(name).isPresent();
        });
        return cluster.image().topic(name).orElseThrow();
    }

    /** Deletes a topic, and waits for all brokers, because one with old metadata may still serve it under the name. */
    public void delete(String name, Consumer<Uuid> onDeleting) throws Exception {
        cluster.world.await("the deletion of " + name, () -> {
            Optional<Uuid> id = cluster.image().topic(name).map(TopicImage::id);
            if (id.isPresent()) {
                onDeleting.accept(id.get());
                cluster.changes().delete(name, id.get());
            }
            return cluster.image().topic(name).isEmpty()
                    && cluster.machines.stream()
                            .flatMap(machine -> machine.imageInUse().stream())
                            .noneMatch(image -> image.topic(name).isPresent());
        });
    }

    /** Tries to change a setting of a topic, or of a rule if the name ends with an asterisk. */
    public boolean set(String name, String key, Object value) throws InterruptedException {
        return set(new ConfigResource(ConfigResource.Type.TOPIC, name), key, value);
    }

    public boolean set(ConfigResource resource, String key, Object value) throws InterruptedException {
        return cluster.changes().configure(resource, Map.of(key, value.toString()), AlterConfigOp.OpType.SET);
    }

    /** Returns the partitions that the newest metadata shows. */
    public List<TopicPartition> partitions(String topic) {
        return IntStream.range(0, cluster.image().topic(topic).orElseThrow().partitionCount())
                .mapToObj(index -> new TopicPartition(topic, index))
                .toList();
    }

    /** Reads topics from start to end with a new consumer, including aborted records. */
    public List<ConsumerRecord<String, String>> read(List<String> topics) throws Exception {
        return read(topics, IsolationLevel.READ_UNCOMMITTED);
    }

    public List<ConsumerRecord<String, String>> read(List<String> topics, IsolationLevel isolation) throws Exception {
        return read(topics, isolation, consumer -> consumer.poll(Duration.ofMillis(100)));
    }

    public List<ConsumerRecord<String, String>> read(
            List<String> topics,
            IsolationLevel isolation,
            Function<KafkaConsumer<String, String>, ConsumerRecords<String, String>> poll)
            throws Exception {
        List<TopicPartition> partitions =
                topics.stream().flatMap(topic -> partitions(topic).stream()).toList();
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        cluster.world.run("topic-reader", "a reader to reach the end of " + topics, () -> {
            KafkaConsumer<String, String> consumer = cluster.kafkaConsumer(
                    "auto.offset.reset=earliest", "fetch.max.wait.ms=100", "isolation.level=" + isolation);
            consumer.assign(partitions);
            consumer.endOffsets(partitions).forEach((partition, end) -> {
                while (consumer.position(partition) < end) {
                    poll.apply(consumer).forEach(records::add);
                }
            });
        });

        return records;
    }

    /** Reads a topic, and checks its records against the ledger. Retries if a deposed leader omits the last ones. */
    public List<Write> readChecked(TopicHistory topic) throws Exception {
        List<Write> writes = new ArrayList<>();
        awaitReads(() -> {
            Reader reader = new Reader(cluster.ledger, "topic-reader", false);
            writes.clear();
            for (ConsumerRecord<String, String> record : read(List.of(topic.name))) {
                Write write =
                        reader.onRecord(record.topic(), record.partition(), record.offset(), Write.valueOf(record));
                cluster.world.check(write.topic == topic, "a re-created topic starts empty", write::toString);
                writes.add(write);
            }
            return reader.missing(List.of(topic));
        });
        return writes;
    }

    /** Like {@link World#awaitNone}, for a check that reads entire topics. */
    public void awaitReads(Callable<List<String>> missing) throws Exception {
        cluster.world.awaitNone(() -> {
            List<String> left = missing.call();
            if (!left.isEmpty()) {
                cluster.world.log("waiting for " + left.get(0));
                Thread.sleep(RECHECK_MS);
            }
            return left;
        });
    }

    /** Returns a sender to a partition's leader, or to the first broker if it has none. */
    public RequestSender leaderOf(TopicImage topic, int partition) {
        return sender(cluster.machine(
                Math.max(1, cluster.image().shardOf(topic, partition).leader())));
    }

    public void submit(Command command, SeededRandom random) throws InterruptedException {
        byte[] bytes = ProposalCodec.encode(new Proposal(new RequestId(Uuid.ZERO_UUID, 0, 0), command));
        cluster.world.succeeds(
                command.toString(), sender(random.pick(cluster.machines)).exchange(new SubmitCommandRequest(bytes), 0));
    }

    public static RequestSender sender(Machine broker) {
        return (request, version) -> Requests.connect(broker, 9092)
                .thenCompose(client -> client.send(request.apiKey(), (short) version, request, TIMEOUT)
                        .whenComplete((response, failure) -> client.close()));
    }
}
