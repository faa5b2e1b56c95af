package io.braid.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestNode;
import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.OffsetReset;
import io.braid.client.consumer.RebalanceListener;
import io.braid.client.producer.Producer;
import io.braid.client.producer.ProducerRecord;
import io.braid.client.producer.Serializer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Groups that scan a cluster whose only listeners are gateways. */
@Timeout(240)
class GatewayScansTest extends ConsumerFixture {
    private static final int PARTITIONS = 30;

    @TempDir
    Path data;

    private TestCluster<TestNode> cluster;

    /** Returns the gateway that keeps running. */
    @Override
    String bootstrap() {
        return cluster.bootstrap().substring(cluster.bootstrap().lastIndexOf(',') + 1);
    }

    @Test
    void wideTopicAndPatternAreScannedAcrossALeaderChange() throws Exception {
        try (TestCluster<TestNode> started =
                TestCluster.inThisJvm(data, 3, "listener.name.plaintext.gateway", "true")) {
            cluster = started;
            createTopics();
            MeterRegistry wideMeters = new SimpleMeterRegistry();
            MeterRegistry patternMeters = new SimpleMeterRegistry();
            try (var producer = Producer.builder(bootstrap(), Serializer.string(), Serializer.string())
                            .build();
                    var wide = member("wide", wideMeters);
                    var pattern = member("pattern", patternMeters)) {
                write(producer, "skipped");
                wide.subscribe(List.of("wide"));
                pattern.subscribeMatching("narrow-.*", new RebalanceListener() {});
                expect(wide, wideMeters, List.of());
                expect(pattern, patternMeters, List.of());

                List<String> before = write(producer, "before");
                expect(wide, wideMeters, before);
                expect(pattern, patternMeters, before);

                cluster.stop(1); // the gateway appears under this broker's id

                List<String> after = write(producer, "after");
                expect(wide, wideMeters, after);
                expect(pattern, patternMeters, after);
            }
        }
    }

    private void createTopics() throws Exception {
        List<NewTopic> topics = new ArrayList<>(List.of(new NewTopic("wide", PARTITIONS, (short) 3)));
        IntStream.range(0, PARTITIONS).forEach(i -> topics.add(new NewTopic("narrow-" + i, 1, (short) 3)));
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap()))) {
            admin.createTopics(topics).all().get();
        }
    }

    /** Starts at the end, which requires LocateOffsets. */
    private Consumer<String, String> member(String group, MeterRegistry meters) {
        return builder()
                .group(group)
                .offsetReset(OffsetReset.latest())
                .scanThreshold(PARTITIONS)
                .autoCommitInterval(SOON)
                .fetchMaxWait(SOON)
                .metrics(meters)
                .build();
    }

    private static List<String> write(Producer<String, String> producer, String prefix) {
        List<String> values = new ArrayList<>();
        List<CompletableFuture<?>> sent = new ArrayList<>();
        for (int i = 0; i < PARTITIONS; i++) {
            values.add(prefix + i);
            sent.add(producer.send(new ProducerRecord<>("wide", i, null, prefix + i)));
            sent.add(producer.send(new ProducerRecord<>("narrow-" + i, null, prefix + i)));
        }
        sent.forEach(CompletableFuture::join);
        return values;
    }

    /** Reads to the end. Only a consumer that scans then tracks no partition. */
    private static void expect(Consumer<String, String> consumer, MeterRegistry meters, List<String> values) {
        List<String> read = new ArrayList<>();
        pollUntil(consumer, read, () -> !consumer.assignment().isEmpty() && read.size() >= values.size());
        pollUntil(consumer, read, consumer.markEnd());
        pollUntil(
                consumer,
                read,
                () -> meters.get("braid.consumer.partitions.tracked").gauge().value() == 0);
        assertThat(read).containsExactlyInAnyOrderElementsOf(values);
    }

    private static void pollUntil(Consumer<String, String> consumer, List<String> read, BooleanSupplier condition) {
        await(
                () -> {
                    consumer.poll(Duration.ofMillis(20)).forEach(record -> read.add(record.value()));
                    return condition.getAsBoolean();
                },
                () -> "the condition is false after " + read);
    }
}
