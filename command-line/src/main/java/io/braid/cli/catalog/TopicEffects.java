package io.braid.cli.catalog;

import io.braid.broker.config.RuleName;
import io.braid.broker.operations.DeletionEstimates;
import io.braid.broker.operations.DeletionEstimates.Sample;
import io.braid.broker.operations.Estimate;
import io.braid.broker.operations.RetentionChange;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.connection.PageClient;
import io.braid.cli.console.Failure;
import io.braid.image.config.TopicScope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.config.ConfigResource;

/** Estimates how many records a command would delete. Methods block. */
public record TopicEffects(ClientOptions options) {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Each sampled topic costs one request for its partition count. */
    private static final int SAMPLED_TOPICS = 500;

    /** Estimates a valid change to a topic, a rule or brokers. */
    Estimate ofSettings(RetentionChange change) {
        ConfigResource resource = change.resource();
        Optional<String> prefix =
                resource.type() == ConfigResource.Type.BROKER ? Optional.of("") : RuleName.prefix(resource);
        return estimate(
                catalog -> prefix.isPresent()
                        ? samplePrefix(catalog, prefix.get())
                        : sample(catalog, List.of(resource.name()), 1),
                (estimates, sample) -> estimates.ofSettings(change, sample));
    }

    /** Estimates a restore that replaces topics. Counts all topics of a prefix, although the restore may keep some. */
    public Estimate ofReplacement(TopicScope scope) {
        Estimate now = scope.prefixed() ? ofPrefixDeletion(scope.name()) : ofDeletion(List.of(scope.name()));
        String count = now.records() == 0
                ? ""
                : String.format(
                        Locale.ROOT, " (now %s %,d)", scope.prefixed() ? "at most about" : "about", now.records());
        return new Estimate(
                now.records(),
                now.destructive(),
                "replaces " + scope.describe() + ", and deletes the live records" + count
                        + ", including any written during the restore");
    }

    public Estimate ofDeletion(Collection<String> topics) {
        return estimate(catalog -> sample(catalog, topics, topics.size()), DeletionEstimates::ofAll);
    }

    public Estimate ofPrefixDeletion(String prefix) {
        return estimate(catalog -> samplePrefix(catalog, prefix), DeletionEstimates::ofAll);
    }

    /** Reports a failure in the estimate, because an operator may need the change most while brokers are down. */
    private Estimate estimate(
            Function<TopicCatalog, Sample> sample,
            BiFunction<DeletionEstimates, Sample, CompletableFuture<Estimate>> query) {
        options.reachable();
        try (TopicCatalog catalog = TopicCatalog.open(options);
                PageClient pages = new PageClient(options, TIMEOUT)) {
            DeletionEstimates estimates = new DeletionEstimates(
                    pages.brokers().stream().map(pages::broker).toList(), System.currentTimeMillis());
            return KafkaFutures.await(query.apply(estimates, sample.apply(catalog)));
        } catch (RuntimeException e) {
            return new Estimate(0, true, "may delete records that could not be counted").withCaveat(Failure.oneLine(e));
        }
    }

    /** Selects topics by reservoir sampling. */
    private static Sample samplePrefix(TopicCatalog catalog, String prefix) {
        List<String> names = new ArrayList<>();
        SplittableRandom random = new SplittableRandom(0);
        int[] seen = {0};
        catalog.listExternal(prefix, topic -> {
            int slot = random.nextInt(++seen[0]);
            if (names.size() < SAMPLED_TOPICS) {
                names.add(topic.name());
            } else if (slot < SAMPLED_TOPICS) {
                names.set(slot, topic.name());
            }
        });
        return sample(catalog, names, seen[0]);
    }

    private static Sample sample(TopicCatalog catalog, Collection<String> names, int allTopics) {
        List<Map.Entry<String, Integer>> topics = names.stream()
                .limit(SAMPLED_TOPICS)
                .map(name -> Map.entry(name, catalog.findPartitionCount(name).orElse(0)))
                .toList();
        long partitions = topics.stream().mapToLong(Map.Entry::getValue).sum();
        return Sample.of(topics.stream(), partitions * allTopics / Math.max(1, topics.size()));
    }
}
