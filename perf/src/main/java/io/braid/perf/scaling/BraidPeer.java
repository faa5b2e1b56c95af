package io.braid.perf.scaling;

import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.Deserializer;
import io.braid.client.producer.Producer;
import io.braid.client.producer.ProducerRecord;
import io.braid.client.producer.Serializer;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.NodeOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;

/** Drives Braid with its own clients and one partition per topic. */
record BraidPeer(NodeOptions options) implements Peer {

    @Override
    public LocalCluster node(Setup setup) throws IOException, InterruptedException {
        return options.braid(setup.directory(), 1, Map.of()).keepData(true);
    }

    @Override
    public Client connect(LocalCluster node) {
        return new Clients(
                node.brokers().admin(),
                Producer.builder(node.bootstrap(), Serializer.bytes(), Serializer.bytes())
                        .build(),
                // A waiting fetch for the previous topic would delay the read of the next one.
                Consumer.builder(node.bootstrap(), Deserializer.bytes(), Deserializer.bytes())
                        .fetchMaxWait(Duration.ZERO)
                        .build());
    }

    private record Clients(Admin admin, Producer<byte[], byte[]> producer, Consumer<byte[], byte[]> consumer)
            implements Client {
        private static String name(int topic) {
            return "device." + topic;
        }

        @Override
        public void create(int from, int to) throws Exception {
            List<String> names =
                    IntStream.range(from, to).mapToObj(Clients::name).toList();
            List<NewTopic> topics =
                    names.stream().map(name -> new NewTopic(name, 1, (short) 1)).toList();
            admin.createTopics(topics).all().get();
            producer.prepare(names).get();
        }

        @Override
        public CompletableFuture<?> send(int topic, byte[] value) {
            return producer.send(new ProducerRecord<>(name(topic), null, value));
        }

        @Override
        public List<byte[]> read(int topic, int records) {
            TopicPartition partition = new TopicPartition(name(topic), 0);
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            List<byte[]> values = new ArrayList<>();
            while (values.size() < records) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> values.add(record.value()));
            }
            consumer.assign(List.of());
            return values;
        }

        @Override
        public void close() {
            admin.close(Duration.ZERO);
            producer.close(Duration.ZERO);
            consumer.close();
        }
    }
}
