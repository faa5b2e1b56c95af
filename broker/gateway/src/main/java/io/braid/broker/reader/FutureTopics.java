package io.braid.broker.reader;

import io.braid.image.ClusterImage;
import io.braid.image.ImageChanges;
import io.braid.image.TopicImage;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** The readers that wait for the creation of a topic. Thread-safe. */
final class FutureTopics {
    /** The number of new topics that the metadata's thread may examine itself. */
    private static final int MAX_LISTED = 10_000;

    private final ReaderServices services;
    private final Map<String, Set<CompletableFuture<TopicImage>>> waiting = new ConcurrentHashMap<>();

    FutureTopics(ReaderServices services) {
        this.services = services;
    }

    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    CompletableFuture<TopicImage> await(String name) {
        CompletableFuture<TopicImage> created = new CompletableFuture<>();
        waiting.compute(name, (any, known) -> {
            Set<CompletableFuture<TopicImage>> all = known == null ? new LinkedHashSet<>(2) : known;
            all.add(created);
            return all;
        });
        var unused = created.whenComplete((topic, failure) ->
                waiting.computeIfPresent(name, (any, all) -> all.remove(created) && all.isEmpty() ? null : all));
        lookUp(List.of(name));
        return created;
    }

    void onImage(ClusterImage before, ClusterImage after) {
        if (!waiting.isEmpty()) {
            lookUp(after.recentChangesSince(before)
                    .map(ImageChanges::topicsCreated)
                    .filter(created -> created.size() <= MAX_LISTED)
                    .map(created -> created.stream()
                            .map(TopicImage::name)
                            .filter(waiting::containsKey)
                            .toList())
                    .orElseGet(() -> List.copyOf(waiting.keySet())));
        }
    }

    private void lookUp(List<String> names) {
        if (!names.isEmpty()) {
            SharedReader.post(
                    services.workers(),
                    () -> names.forEach(
                            name -> services.metadata().image().topic(name).ifPresent(this::onCreated)));
        }
    }

    private void onCreated(TopicImage topic) {
        Set<CompletableFuture<TopicImage>> all = waiting.remove(topic.name());
        if (all != null) {
            all.forEach(created -> created.complete(topic));
        }
    }
}
