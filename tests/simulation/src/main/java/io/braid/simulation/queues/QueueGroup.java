package io.braid.simulation.queues;

import io.braid.broker.config.value.QueueOrdering;
import io.braid.image.ClusterImage;
import io.braid.simulation.ledger.TopicHistory;
import io.braid.simulation.ledger.Write;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/** A share group's settings, and the records that it must finish. */
final class QueueGroup {
    static final String ORDERING = "share.ordering";
    static final String BACKOFF = "share.retry.backoff.ms";
    static final String LIMIT = "share.delivery.count.limit";
    static final String DEAD_LETTERS = "errors.deadletterqueue.topic.name";
    static final String COPY = "errors.deadletterqueue.copy.record.enable";

    final String name;
    final List<TopicHistory> sources;
    final List<String> subscription;
    final Map<String, String> settings = new TreeMap<>();

    // The weakest values that the settings have had.
    QueueOrdering ordering;
    long backoffMs;
    int deliveryLimit = 5;

    boolean wasRedriven;

    /** Whether the first worker is Braid's, so that the group starts at the earliest record without a setting. */
    boolean hasBraidDefaults;

    /** The number of records that redrives have reported. */
    long redriven;

    private final Jobs jobs;
    private final Map<Source, Attempts> records = new LinkedHashMap<>();
    private final Map<TopicPartition, Long> firstDelivered = new HashMap<>();
    private final Map<String, Integer> firstAddedPartition = new HashMap<>();

    /** The position of a record in its topic, rather than in a view. */
    record Source(String topic, int partition, long offset) {}

    QueueGroup(String name, Jobs jobs, List<TopicHistory> sources, Optional<String> view, Map<String, String> initial) {
        this.name = name;
        this.jobs = jobs;
        this.sources = List.copyOf(sources);
        subscription = view.map(List::of)
                .orElse(sources.stream().map(topic -> topic.name).toList());
        settings.putAll(initial);
        ordering = QueueOrdering.valueOf(initial.getOrDefault(ORDERING, "auto").toUpperCase(Locale.ROOT))
                .resolve(view.isPresent());
        backoffMs = Long.parseLong(initial.getOrDefault(BACKOFF, "0"));
        initial.forEach(this::beforeChange);
    }

    void beforeChange(String key, String value) {
        switch (key) {
            case ORDERING -> ordering = has(key, value) ? ordering : QueueOrdering.NONE;
            case BACKOFF -> backoffMs = Math.min(backoffMs, Long.parseLong(value));
            case LIMIT -> deliveryLimit = Math.min(deliveryLimit, Integer.parseInt(value));
            default -> {}
        }
    }

    /** Returns whether the group reads few enough records to receive them in small deliveries. */
    boolean isLight() {
        return jobs.topics.containsAll(sources);
    }

    boolean has(String key, String value) {
        return value.equals(settings.get(key));
    }

    Attempts of(Write write) {
        return of(new Source(write.topic.name, write.partition, write.offset()));
    }

    Attempts of(Source source) {
        return records.computeIfAbsent(source, unused -> new Attempts());
    }

    Optional<Write> find(Source source) {
        return sources.stream()
                .filter(topic -> topic.name.equals(source.topic))
                .findFirst()
                .map(topic -> topic.stored(source.partition).get(source.offset));
    }

    long dueMs(Write write) {
        return has("share.delay.enable", "false") ? 0 : jobs.dueMs(write);
    }

    /** Notes that a group which starts at the end of the log has subscribed and started. */
    void onDelivered(Write write, ClusterImage image) {
        firstDelivered.merge(new TopicPartition(write.topic.name, write.partition), write.offset(), Math::min);
        firstAddedPartition.putIfAbsent(
                write.topic.name, image.topic(write.topic.name).orElseThrow().partitionCount());
    }

    void onRedrive() {
        wasRedriven = true;
        for (Attempts record : records.values()) {
            boolean kept = !settings.containsKey(DEAD_LETTERS)
                    && record.deliveryCount >= deliveryLimit
                    && record.confirmedStep == Attempts.NEVER;
            record.redrives += record.letterSent || kept ? 1 : 0;
            record.letterSent = false;
        }
    }

    boolean isOwed(Write write) {
        return sources.contains(write.topic)
                && write.isOwed()
                && (settings.containsKey("share.auto.offset.reset")
                        || hasBraidDefaults
                        || write.partition >= firstAddedPartition.getOrDefault(write.topic.name, Integer.MAX_VALUE)
                        || write.offset()
                                >= firstDelivered.getOrDefault(
                                        new TopicPartition(write.topic.name, write.partition), Long.MAX_VALUE));
    }

    boolean mayHaveFailed(Write write) {
        return of(write).rejects > 0
                || of(write).deliveryCount >= deliveryLimit
                || (dueMs(write) > 0 && jobs.hasInvalidDelay(write));
    }

    boolean mayBeFinished(Write write) {
        return of(write).accepts > 0 || mayHaveFailed(write);
    }

    boolean isFinished(Write write) {
        return settings.containsKey(DEAD_LETTERS)
                ? of(write).accepts > 0 || of(write).storedLetters > 0
                : mayBeFinished(write);
    }

    /** Returns whether as many records have returned, or were deleted or forgotten, as redrives have reported. */
    boolean hasCompletedRedrives(long forgotten) {
        return !settings.containsKey(DEAD_LETTERS)
                || redriven - forgotten
                        <= records.entrySet().stream()
                                .mapToLong(entry -> find(entry.getKey())
                                                .filter(Write::isOwed)
                                                .isPresent()
                                        ? entry.getValue().returns
                                        : entry.getValue().redrives)
                                .sum();
    }
}
