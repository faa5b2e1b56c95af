package io.braid.protocol.keys;

import io.braid.protocol.limit.RetryDelay;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;

/**
 * The decisions that all reads of key indexes share: which brokers to ask, whether their responses form a result, and when to
 * retry. A <em>round</em> sends the same request to every leader. Each response names all leaders, so a wrong guess costs one
 * more request. A pure core, used by one thread.
 *
 * @param <T> the result of the read
 */
abstract class LeaderRounds<T> {
    /** A patient read repeats a request this often if the error may only mean that the broker's metadata lags. */
    private static final int LAGGING_ATTEMPTS = 5;

    /** Any read by header waits for this many attempts, about a second, for the build that a new topic needs. */
    private static final int STARTING_ATTEMPTS = 8;

    private static final long FIRST_BACKOFF_MS = 10;
    private static final long MAX_BACKOFF_MS = 250;

    /** The action after some responses. */
    sealed interface Step {}

    /** Sends the {@link #request} to brokers. */
    record Ask(List<Integer> brokers) implements Step {}

    /** Starts the round again after a delay, with a new guess of the leaders. */
    record Retry(long delayMs, KeyReadException cause) implements Step {}

    /** Ends the read with its {@link #result}. */
    record Done() implements Step {}

    record Failed(KeyReadException cause) implements Step {}

    private final String topic;
    private final String header;
    private final boolean patient;
    private final List<ReadKeysResponse> round = new ArrayList<>();
    private int failures;

    /** A response of the last successful round, or null. */
    ReadKeysResponse last;

    /** @param patient whether to wait for an index that is being built, and for a quota */
    LeaderRounds(String topic, String header, boolean patient) {
        this.topic = topic;
        this.header = header;
        this.patient = patient;
    }

    /** Returns the request of the current round. */
    abstract ReadKeysRequest request(int broker);

    /** Returns the keys of the current round, or none if it needs all shards. */
    abstract List<byte[]> nextKeys();

    /** Returns whether the caller has given a position, which binds the read to one topic id. */
    abstract boolean hasPosition();

    /** Handles the responses of all leaders. */
    abstract Step merge(List<ReadKeysResponse> responses);

    /** Forgets the results of all rounds. */
    abstract void discard();

    /** Returns the result after {@link Done}. */
    abstract T result();

    static Step unsupported(ReadKeysResponse response, String feature) {
        return new Failed(new KeyReadException(
                Errors.UNSUPPORTED_VERSION,
                "broker " + response.broker() + " does not support " + feature
                        + "; upgrade all nodes to a release after 0.5.0"));
    }

    /** Handles the responses of all brokers that were last asked. A lost request is a response with a retriable error. */
    Step onResponses(List<ReadKeysResponse> responses) {
        round.addAll(responses);
        for (ReadKeysResponse response : round) {
            if (response.error() != Errors.NONE) {
                return onErrors();
            }
        }
        ReadKeysResponse first = round.get(0);
        for (ReadKeysResponse response : round) {
            if (response.layout() != first.layout()) {
                return retry("the brokers disagree about the leaders or partitions of topic " + topic);
            }
        }
        if (last != null && !last.topicId().equals(first.topicId())) {
            return restart();
        }
        List<ReadKeysResponse> ofLeaders = new ArrayList<>(first.leaders().size());
        List<Integer> missing = new ArrayList<>(0);
        for (int leader : first.leaders()) {
            ReadKeysResponse response = responseOf(leader);
            if (response == null) {
                missing.add(leader);
            } else {
                ofLeaders.add(response);
            }
        }
        if (missing.isEmpty()) {
            round.clear();
            failures = 0;
            last = ofLeaders.get(0);
            return merge(ofLeaders);
        }
        // A gateway responds in place of a broker that it cannot reach.
        return round.size() == responses.size()
                ? new Ask(missing)
                : retry("broker " + missing.get(0) + ", which leads a part of topic " + topic + ", is unreachable");
    }

    private ReadKeysResponse responseOf(int broker) {
        for (ReadKeysResponse response : round) {
            if (response.broker() == broker) {
                return response;
            }
        }
        return null;
    }

    /** Ends the read with the progress that it has made, or else with the cause of its last retry. */
    Step onTimeout(KeyReadException cause) {
        return last == null ? new Failed(cause) : new Done();
    }

    private Step onErrors() {
        ReadKeysResponse worst = null;
        for (ReadKeysResponse response : round) {
            if (response.error() == KeyReadException.FOREIGN_POSITION && last != null && !hasPosition()) {
                return restart();
            }
            if (response.error() != Errors.NONE && (worst == null || severity(response) > severity(worst))) {
                worst = response;
            }
        }
        if (worst.error() == Errors.THROTTLING_QUOTA_EXCEEDED && !patient && last != null) {
            return new Done(); // The earlier rounds were charged, and a retry would fail at the same point.
        }
        KeyReadException cause = new KeyReadException(worst.error(), worst.message(), worst.buildPercent());
        return isRetriable(worst) ? retry(cause, worst.throttleTimeMs()) : new Failed(cause);
    }

    /** Ranks permanent errors first, and then the index with the least progress. */
    private int severity(ReadKeysResponse response) {
        return (isRetriable(response) ? 0 : 1000) + (response.buildPercent() < 0 ? 0 : 200 - response.buildPercent());
    }

    private boolean isRetriable(ReadKeysResponse response) {
        Errors error = response.error();
        if (response.buildPercent() >= 0 || error == Errors.THROTTLING_QUOTA_EXCEEDED) {
            return patient || (response.buildPercent() == 0 && !header.isEmpty() && failures < STARTING_ATTEMPTS);
        }
        if (error == Errors.UNKNOWN_TOPIC_OR_PARTITION
                || error == KeyReadException.NO_INDEX
                || error == KeyReadException.FOREIGN_POSITION) {
            boolean contradicted = round.stream().anyMatch(other -> other.error() == Errors.NONE);
            return contradicted || (patient && failures < LAGGING_ATTEMPTS);
        }
        return error != Errors.CORRUPT_MESSAGE && error.exception() instanceof RetriableException;
    }

    /** Discards the results from a topic that was replaced during the read. */
    private Step restart() {
        discard();
        last = null;
        return retry("topic " + topic + " was replaced during the read");
    }

    private Step retry(String reason) {
        return retry(new KeyReadException(Errors.LEADER_NOT_AVAILABLE, reason), 0);
    }

    private Step retry(KeyReadException cause, long minDelayMs) {
        round.clear();
        long backoffMs = RetryDelay.after(failures++, FIRST_BACKOFF_MS, MAX_BACKOFF_MS);
        return new Retry(Math.max(backoffMs, minDelayMs), cause);
    }
}
