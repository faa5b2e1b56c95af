package io.braid.simulation.queues;

import io.braid.image.TopicImage;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.ledger.Write;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Drops some responses to dead letters, and checks that their topic still receives each one once and intact. */
final class DeadLetterOracle extends Actor {
    static final String TOPIC = "dlq.queues";
    static final String APPEND = "io.braid.broker.queue.deadletter.DeadLetterProducer.append";
    private static final String HEADERS = "__dlq.errors.";

    private final Map<String, QueueGroup> groups;
    private final SeededRandom random;

    DeadLetterOracle(Cluster cluster, Map<String, QueueGroup> groups) {
        super(cluster);
        this.groups = groups;
        random = world.random("dead letters");
        cluster.set("errors.deadletterqueue.auto.create.topics.enable=true");
        Probes.around(
                APPEND, call -> call.argument(TopicImage.class).name().equals(TOPIC) ? onAppend(call) : call.proceed());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The node receives the future.
    private Object onAppend(Probes.Call call) throws Throwable {
        RecordBatch batch = MemoryRecords.readableRecords(
                        call.argument(ByteBuffer.class).duplicate())
                .firstBatch();
        List<Attempts> records = new ArrayList<>();
        for (Record letter : batch) {
            Attempts record = groupOf(letter.headers()).of(DeliveryOracle.sourceOf(letter.headers(), HEADERS));
            record.letterSent = true;
            record.returns = record.redrives;
            records.add(record);
        }
        boolean isSmallestForm = records.size() == 1 && batch.isCompressed();
        return ((CompletableFuture<?>) call.proceed()).thenApply(error -> {
            records.get(0).letterTooLarge |= isSmallestForm && error == Errors.MESSAGE_TOO_LARGE;
            return random.oneIn(5) ? Errors.NETWORK_EXCEPTION : error;
        });
    }

    /** Starts the reader. The topic either has a small size limit, or is left for the brokers to create. */
    void start() throws Exception {
        if (random.oneIn(2)) {
            cluster.createTopic(TOPIC, 1, "errors.deadletterqueue.group.enable=true", "max.message.bytes=500");
        }
        world.spawn("dead-letters", () -> {
            while (cluster.image().topic(TOPIC).isEmpty()) {
                Thread.sleep(500);
            }
            var consumer = cluster.kafkaConsumer("auto.offset.reset=earliest");
            consumer.assign(cluster.topics.partitions(TOPIC));
            while (true) {
                consumer.poll(Duration.ofSeconds(5)).forEach(this::onStored);
            }
        });
    }

    private void onStored(ConsumerRecord<String, String> letter) {
        Header[] headers = letter.headers().toArray();
        QueueGroup group = groupOf(headers);
        QueueGroup.Source source = DeliveryOracle.sourceOf(headers, HEADERS);
        Supplier<String> detail = () -> "letter " + letter.offset() + " of " + group.name + " for " + source;
        Attempts record = group.of(source);
        record.storedLetters++;
        world.tally.count("dead letters");
        world.check(record.storedLetters <= record.redrives + 1, "each dead letter is stored once", detail);
        group.find(source).filter(Write::isOwed).ifPresent(write -> {
            world.check(group.mayHaveFailed(write), "only a failed record gets a dead letter", detail);
            world.check(
                    Objects.equals(letter.value(), group.has(QueueGroup.COPY, "true") ? write.value : null)
                            || (letter.value() == null && record.letterTooLarge),
                    "a dead letter has its record's content",
                    detail);
        });
    }

    private QueueGroup groupOf(Header[] headers) {
        return groups.get(DeliveryOracle.header(headers, HEADERS + "group"));
    }
}
