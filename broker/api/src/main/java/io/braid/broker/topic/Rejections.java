package io.braid.broker.topic;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** The checks and errors that the topic and config APIs share. An empty result means that a check has passed. */
public final class Rejections {
    private Rejections() {}

    /** Returns an error. A null message stands for Kafka's default message. */
    public static Optional<ApiError> error(Errors error, String message) {
        return Optional.of(new ApiError(error, message));
    }

    public static Optional<ApiError> invalidName(String topic) {
        try {
            Topic.validate(topic);
            return Optional.empty();
        } catch (InvalidTopicException e) {
            return error(Errors.INVALID_TOPIC_EXCEPTION, e.getMessage());
        }
    }

    static Optional<ApiError> tooManyPartitions(int partitions, int maxPartitions) {
        return partitions > maxPartitions
                ? error(
                        Errors.INVALID_PARTITIONS,
                        "A topic may have at most " + maxPartitions + " partitions (max.topic.partitions).")
                : Optional.empty();
    }

    /** Returns the topic names that a request lists more than once. */
    static Set<String> repeated(Stream<String> names) {
        Set<String> seen = new HashSet<>();
        return names.filter(name -> !seen.add(name)).collect(Collectors.toSet());
    }
}
