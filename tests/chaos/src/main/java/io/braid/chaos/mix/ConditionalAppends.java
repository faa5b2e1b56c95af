package io.braid.chaos.mix;

import io.braid.chaos.history.Outcome;
import io.braid.chaos.load.Clients;
import io.braid.client.producer.AppendConflictException;
import io.braid.client.producer.Producer;
import io.braid.client.producer.ProducerRecord;
import io.braid.client.producer.Serializer;
import io.braid.perf.measure.AdminCalls;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.Uuid;

/**
 * Lets two of Braid's producers race for each offset of a topic, then deletes the topic, re-creates it and repeats the
 * race.
 *
 * <p>A broker with stale metadata may still accept records for the deleted topic. The second round therefore appends
 * only at offsets that the first round filled. The deleted topic rejects these appends, so an acknowledged record must
 * be in the new topic. The topic is deleted by id, so a delayed request cannot delete the new topic.
 */
final class ConditionalAppends extends MixWorkload {
    private static final int FIRST_ROUND_END = 5;
    private static final int SECOND_ROUND_END = 3;
    private static final int MAX_RACES = 20;

    /** The outcome of one append, and the partition's end offset as far as the response reveals it. */
    private record Result(boolean appended, long end) {}

    private final Clients rival;
    private int created;

    ConditionalAppends(Route route, String name, Route rival) {
        super(route, name);
        this.rival = rival.clients();
    }

    @Override
    public void run() throws InterruptedException {
        try (Producer<byte[], byte[]> direct = producer(clients);
                Producer<byte[], byte[]> forwarded = producer(rival)) {
            List<Producer<byte[], byte[]>> rivals = List.of(direct, forwarded);
            while (!stopping()) {
                String topic = MixTopics.PREFIX + name + "." + created++;
                if (fill(rivals, topic, FIRST_ROUND_END) && delete(topic)) {
                    MixTopics.create(admin, AdminCalls.topic(topic, 1));
                    fill(rivals, topic, SECOND_ROUND_END);
                }
            }
        }
    }

    /** Races for each offset below {@code end}. Returns whether an append at the last one was acknowledged. */
    private boolean fill(List<Producer<byte[], byte[]>> rivals, String topic, int end) throws InterruptedException {
        long next = 0;
        for (int race = 0; race < MAX_RACES && next < end && !stopping(); race++) {
            Thread.sleep(10 + random.nextInt(400));
            int first = random.nextInt(2);
            CompletableFuture<Result> one = append(rivals.get(first), topic, next);
            CompletableFuture<Result> other = append(rivals.get(1 - first), topic, next);
            List<Result> results = List.of(one.join(), other.join());
            long reported = Math.max(results.get(0).end(), results.get(1).end());
            if (results.stream().anyMatch(Result::appended)) {
                if (++next == end) {
                    return true;
                }
            } else if (reported >= 0 && reported <= end) {
                next = reported;
            }
        }
        return false;
    }

    private CompletableFuture<Result> append(Producer<byte[], byte[]> producer, String topic, long end) {
        RecordWrite write = write(topic, 0).with("if-end", end);
        return producer.sendIfEndIs(end, new ProducerRecord<>(topic, 0, null, write.payload()))
                .handle((metadata, error) -> {
                    if (error == null) {
                        write.complete(Outcome.OK, metadata.offset());
                        return new Result(true, end + 1);
                    }
                    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
                        if (cause instanceof AppendConflictException conflict) {
                            write.complete(Outcome.FAIL, -1);
                            return new Result(false, conflict.end());
                        }
                    }
                    write.complete(Outcome.INFO, -1);
                    history.error(name, error);
                    return new Result(false, -1);
                });
    }

    private boolean delete(String topic) {
        long startMs = history.nowMs();
        Outcome outcome = Outcome.INFO;
        try {
            var described =
                    admin.describeTopics(List.of(topic)).topicNameValues().get(topic);
            Uuid id = AdminCalls.get(described).topicId();
            AdminCalls.get(
                    admin.deleteTopics(TopicCollection.ofTopicIds(List.of(id))).all());
            outcome = Outcome.OK;
        } catch (KafkaException e) {
            history.error(name, e);
        }
        history.event(name, "delete-topic", Map.of("s", startMs, "topic", topic, "r", outcome.text()));
        return outcome == Outcome.OK;
    }

    private Producer<byte[], byte[]> producer(Clients route) {
        return Producer.builder(route.brokers().bootstrap(), Serializer.bytes(), Serializer.bytes())
                .client(client -> client.clientId(name)
                        .autoCreateTopics(true)
                        .requestTimeout(Duration.ofSeconds(8))
                        .reconnectBackoff(Duration.ofMillis(50), Duration.ofMillis(500)))
                .deliveryTimeout(Duration.ofSeconds(30))
                .maxBlock(Duration.ofSeconds(10))
                .build();
    }
}
