package io.braid.broker.topic;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;

/**
 * Auto-creates missing topics with the cluster's default settings. Requests for a topic that is being created share
 * that creation, so a thousand producers that start together cause one command.
 *
 * <p>Thread-safe.
 */
public final class TopicAutoCreator {

    /** The maximum number of concurrent creations. Further topics are reported as unknown, and clients retry. */
    private static final int MAX_CREATING = 10_000;

    private final TopicCreator creator;
    private final Map<String, CompletableFuture<Errors>> creating = new ConcurrentHashMap<>();

    public TopicAutoCreator(TopicCreator creator) {
        this.creator = creator;
    }

    /**
     * Creates the eligible topics among {@code names}. Completes once this broker's image has them or the creation has
     * failed.
     *
     * @return the error for each topic that was not created
     */
    public CompletableFuture<Map<String, Errors>> create(Collection<String> names) {
        Map<String, CompletableFuture<Errors>> results = new LinkedHashMap<>();
        Map<String, CompletableFuture<Errors>> mine = new LinkedHashMap<>();
        for (String name : names) {
            Errors rejection = validate(name);
            if (rejection != Errors.NONE) {
                results.put(name, CompletableFuture.completedFuture(rejection));
                continue;
            }
            CompletableFuture<Errors> fresh = new CompletableFuture<>();
            CompletableFuture<Errors> inFlight = creating.putIfAbsent(name, fresh);
            results.put(name, inFlight == null ? fresh : inFlight);
            if (inFlight == null) {
                mine.put(name, fresh);
            }
        }
        submit(mine);
        return CompletableFuture.allOf(results.values().toArray(CompletableFuture[]::new))
                .thenApply(done -> failures(results));
    }

    private Errors validate(String name) {
        if (!Topic.isValid(name)) {
            return Errors.INVALID_TOPIC_EXCEPTION;
        }
        // Internal topics are created by their coordinators, with dedicated settings.
        return Topic.isInternal(name)
                        || name.equals(Topic.CLUSTER_METADATA_TOPIC_NAME)
                        || creating.size() >= MAX_CREATING
                ? Errors.UNKNOWN_TOPIC_OR_PARTITION
                : Errors.NONE;
    }

    private void submit(Map<String, CompletableFuture<Errors>> mine) {
        if (mine.isEmpty()) {
            return;
        }
        var unused = creator.createWithDefaults(mine.keySet()).whenComplete((errors, thrown) -> {
            for (Map.Entry<String, CompletableFuture<Errors>> each : mine.entrySet()) {
                creating.remove(each.getKey(), each.getValue());
                Errors error = thrown != null ? Errors.UNKNOWN_TOPIC_OR_PARTITION : errors.get(each.getKey());
                // Another request created the topic first; it may since have been deleted.
                each.getValue().complete(error == Errors.TOPIC_ALREADY_EXISTS ? Errors.NONE : error);
            }
        });
    }

    private static Map<String, Errors> failures(Map<String, CompletableFuture<Errors>> results) {
        Map<String, Errors> failures = new HashMap<>();
        results.forEach((name, result) -> {
            if (result.join() != Errors.NONE) {
                failures.put(name, result.join());
            }
        });
        return failures;
    }
}
