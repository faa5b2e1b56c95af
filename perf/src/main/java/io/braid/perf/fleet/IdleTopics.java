package io.braid.perf.fleet;

import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.Driver;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.wire.Api;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicCollection;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Creates a fleet's one-partition topics among topics that stay empty. {@code fleet-7} is followed by {@code fleet-7.1},
 * {@code fleet-7.2} and so on, which spreads the fleet over both the name order and the creation order. Blocks.
 *
 * @param perActive the number of idle topics for each topic of the fleet
 */
record IdleTopics(LoadTopics topics, int perActive) {
    /** The last version whose response omits the configuration of each topic. */
    private static final Api<CreateTopicsResponseData> CREATE =
            Api.of(ApiKeys.CREATE_TOPICS, 4, CreateTopicsResponseData::new);

    private static final int TOPICS_PER_REQUEST = 4_000;
    private static final int CONNECTIONS = 3;

    /** Returns the number of active and idle topics. */
    long total() {
        return topics.topics() * (perActive + 1L);
    }

    /** @param progress is increased by each created topic */
    void create(Brokers brokers, Duration limit, AtomicLong progress) {
        AtomicLong next = new AtomicLong();
        Driver driver = new Driver();
        for (int i = 0; i < CONNECTIONS; i++) {
            driver.start("creating topics", () -> {
                Retries retries = new Retries(limit);
                try (Router router = new Router(brokers, topics, retries)) {
                    long from;
                    while (!driver.stopping() && (from = next.getAndAdd(TOPICS_PER_REQUEST)) < total()) {
                        long to = Math.min(total(), from + TOPICS_PER_REQUEST);
                        var request = request(from, to);
                        retries.until(() -> router.call(null, CREATE, request), result -> allExist(result, retries));
                        progress.addAndGet(to - from);
                    }
                } finally {
                    driver.stop();
                }
            });
        }
        driver.finish();
    }

    private CreateTopicsRequestData request(long from, long to) {
        var created = new CreatableTopicCollection(TOPICS_PER_REQUEST);
        for (long number = from; number < to; number++) {
            String active = topics.topic((int) (number / (perActive + 1L)));
            long idle = number % (perActive + 1L);
            created.add(new CreatableTopic()
                    .setName(idle == 0 ? active : active + "." + idle)
                    .setNumPartitions(1)
                    .setReplicationFactor((short) topics.replicas()));
        }
        return new CreateTopicsRequestData().setTopics(created);
    }

    private static boolean allExist(CreateTopicsResponseData response, Retries retries) {
        return response.topics().stream()
                .allMatch(topic -> topic.errorCode() == Errors.TOPIC_ALREADY_EXISTS.code()
                        || retries.succeeded(topic.errorCode(), topic.errorMessage()));
    }
}
