package io.braid.cli.catalog;

import io.braid.broker.config.RuleName;
import io.braid.broker.operations.ConfigQuery;
import io.braid.broker.operations.TopicSums;
import io.braid.cli.connection.Chunks;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.connection.PageClient;
import io.braid.cli.console.Progress;
import io.braid.client.TopicPages;
import io.braid.protocol.ViewTag;
import io.braid.protocol.page.DeletePrefixRequest;
import io.braid.protocol.page.DeletePrefixResponse;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.page.PartitionCursor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/** A catalog based on paged requests. Holds only one page in memory. */
final class PagedTopicCatalog implements TopicCatalog {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final int PAGE_PARTITIONS = 2000;
    /** The time limit of one delete request, so that the command can report progress. */
    private static final int DELETION_MS = 1000;
    /** The number of topic names per request. The request for each page repeats them. */
    private static final int NAMES_PER_REQUEST = 500;
    /** Sorts before every legal character, so a topic name plus this suffix is a lower bound for the next name. */
    private static final String SUCCESSOR_SUFFIX = "!";

    /** The wire id of {@link org.apache.kafka.clients.admin.ConfigEntry.ConfigSource#DYNAMIC_TOPIC_CONFIG}. */
    private static final byte DYNAMIC_TOPIC_CONFIG = 1;
    /** The config source of cluster-wide defaults and of values set by rules. */
    private static final byte DYNAMIC_DEFAULT_BROKER_CONFIG = 3;

    private final PageClient pages;

    PagedTopicCatalog(ClientOptions options) {
        pages = new PageClient(options, TIMEOUT);
    }

    boolean isSupported() {
        return pages.request("its API versions", link -> CompletableFuture.completedFuture(TopicPages.offered(link)));
    }

    boolean supportsDeletion() {
        return pages.supports(PageApis.DELETE_TOPICS);
    }

    private DescribeTopicPartitionsResponseData page(Collection<String> names, String topic, int partition) {
        return pages.request(
                "the list of topics", link -> TopicPages.page(link, names, topic, partition, PAGE_PARTITIONS, TIMEOUT));
    }

    @Override
    public void list(String prefix, Consumer<Listing> each) {
        forEachTopic(prefix, (topic, truncated) -> each.accept(listing(topic)));
    }

    @Override
    public void summarize(String prefix, Consumer<Summary> each) {
        forEachTopic(prefix, (topic, truncated) -> {
            int partitions = truncated
                    ? findPartitionCount(topic.name()).orElse(0)
                    : topic.partitions().size();
            each.accept(summary(topic, partitions, Map.of()));
        });
    }

    /** Visits each topic once, and reports whether the page omits some of its partitions. */
    private void forEachTopic(String prefix, BiConsumer<DescribeTopicPartitionsResponseTopic, Boolean> each) {
        String from = prefix;
        boolean more = true;
        while (more) {
            DescribeTopicPartitionsResponseData page = page(List.of(), from, 0);
            for (DescribeTopicPartitionsResponseTopic topic : page.topics()) {
                if (!topic.name().startsWith(prefix)) {
                    return;
                }
                each.accept(
                        topic,
                        page.nextCursor() != null
                                && page.nextCursor().topicName().equals(topic.name()));
                from = topic.name() + SUCCESSOR_SUFFIX;
            }
            more = page.nextCursor() != null && !page.topics().isEmpty();
        }
    }

    private static Listing listing(DescribeTopicPartitionsResponseTopic topic) {
        return new Listing(topic.name(), topic.topicId(), topic.isInternal(), ViewTag.of(topic));
    }

    @Override
    public void describe(Collection<String> names, String prefix, boolean allSettings, Visitor visitor) {
        if (names.isEmpty()) {
            walk(List.of(), prefix, allSettings, visitor);
            return;
        }
        List<String> sorted = List.copyOf(new TreeSet<>(names));
        for (List<String> some : Chunks.of(sorted, NAMES_PER_REQUEST)) {
            walk(some, "", allSettings, visitor);
        }
    }

    /** Visits the named topics, or all topics with a prefix. */
    private void walk(List<String> names, String prefix, boolean allSettings, Visitor visitor) {
        PartitionCursor from = new PartitionCursor(prefix, 0);
        do {
            String first = from.topic();
            List<String> left =
                    names.stream().filter(name -> name.compareTo(first) >= 0).toList();
            DescribeTopicPartitionsResponseData page = page(left, first, from.partition());
            PartitionCursor next = page.nextCursor() == null
                    ? PartitionCursor.START
                    : new PartitionCursor(
                            page.nextCursor().topicName(), page.nextCursor().partitionIndex());
            List<DescribeTopicPartitionsResponseTopic> topics = page.topics().stream()
                    .filter(topic -> topic.name().startsWith(prefix))
                    .toList();
            List<String> newTopics = new ArrayList<>();
            for (DescribeTopicPartitionsResponseTopic topic : topics) {
                if (topic.errorCode() == Errors.NONE.code() && !isInside(from, topic)) {
                    newTopics.add(topic.name());
                }
            }
            Map<String, Map<String, String>> settings =
                    newTopics.isEmpty() ? Map.of() : settings(newTopics, allSettings);
            for (DescribeTopicPartitionsResponseTopic topic : topics) {
                visit(topic, from, next, settings.getOrDefault(topic.name(), Map.of()), visitor);
            }
            from = next;
        } while (!from.topic().isEmpty() && from.topic().startsWith(prefix));
    }

    /** Returns whether a page boundary splits a topic. */
    private static boolean isInside(PartitionCursor boundary, DescribeTopicPartitionsResponseTopic topic) {
        return boundary.partition() > 0 && boundary.topic().equals(topic.name());
    }

    /** Passes the part of a topic that lies between two page boundaries to the visitor. */
    private void visit(
            DescribeTopicPartitionsResponseTopic topic,
            PartitionCursor from,
            PartitionCursor next,
            Map<String, String> settings,
            Visitor visitor) {
        if (topic.errorCode() != Errors.NONE.code()) {
            visitor.onFailure(topic.name(), Errors.forCode(topic.errorCode()).exception());
            return;
        }
        boolean unfinished = isInside(next, topic);
        if (!isInside(from, topic)) {
            visitor.onTopic(summary(
                    topic,
                    unfinished
                            ? partitionCount(topic.name())
                            : topic.partitions().size(),
                    settings));
        }
        for (DescribeTopicPartitionsResponsePartition one : topic.partitions()) {
            visitor.onPartition(
                    new Partition(one.partitionIndex(), one.leaderId(), one.replicaNodes(), one.isrNodes()));
        }
        if (!unfinished) {
            visitor.onEnd();
        }
    }

    @Override
    public OptionalInt findPartitionCount(String topic) {
        return pages.countPartitions(topic);
    }

    private static Summary summary(
            DescribeTopicPartitionsResponseTopic topic, int partitions, Map<String, String> settings) {
        int replicas = topic.partitions().isEmpty()
                ? 0
                : topic.partitions().get(0).replicaNodes().size();
        return new Summary(listing(topic), partitions, replicas, settings);
    }

    /** Returns the configs by topic. A key that a rule sets is prefixed with the rule's name. */
    private Map<String, Map<String, String>> settings(List<String> topics, boolean all) {
        Map<String, Map<String, String>> settings = new HashMap<>();
        Map<String, List<String>> perhapsRuled = new TreeMap<>();
        for (DescribeConfigsResult result : describeConfigs(topics, Map.of())) {
            Map<String, String> ofTopic = new TreeMap<>();
            for (DescribeConfigsResourceResult one : result.configs()) {
                if (all || one.configSource() == DYNAMIC_TOPIC_CONFIG) {
                    ofTopic.put(one.name(), String.valueOf(one.value()));
                }
                if (one.configSource() == DYNAMIC_DEFAULT_BROKER_CONFIG) {
                    perhapsRuled
                            .computeIfAbsent(result.resourceName(), name -> new ArrayList<>())
                            .add(one.name());
                }
            }
            settings.put(result.resourceName(), ofTopic);
        }
        if (!perhapsRuled.isEmpty()) {
            for (DescribeConfigsResult result : describeConfigs(perhapsRuled.keySet(), perhapsRuled)) {
                result.configs().forEach(one -> nameRule(settings.get(result.resourceName()), one));
            }
        }
        return settings;
    }

    private static void nameRule(Map<String, String> ofTopic, DescribeConfigsResourceResult one) {
        String place = one.synonyms().isEmpty() ? "" : one.synonyms().get(0).name();
        if (RuleName.isFromRule(place)) {
            ofTopic.remove(one.name());
            ofTopic.put(place, String.valueOf(one.value()));
        }
    }

    /**
     * Describes the configs of topics.
     *
     * @param keys the keys to describe for each topic, in which case the response includes synonyms. If the map is
     *     empty, all keys are described and synonyms are omitted
     */
    private List<DescribeConfigsResult> describeConfigs(Collection<String> topics, Map<String, List<String>> keys) {
        ConfigQuery query = new ConfigQuery(!keys.isEmpty(), false);
        topics.forEach(name -> query.add(ConfigResource.Type.TOPIC, name, keys.getOrDefault(name, List.of())));
        List<DescribeConfigsResult> results = KafkaFutures.await(query.send(pages.anyBroker("the topic configs")));
        for (DescribeConfigsResult result : results) {
            Errors error = Errors.forCode(result.errorCode());
            if (error != Errors.UNKNOWN_TOPIC_OR_PARTITION) { // the topic was just deleted
                error.maybeThrow();
            }
        }
        return results;
    }

    @Override
    public long count(String prefix, Progress progress) {
        long[] count = {0};
        TopicUsage.forEach(pages, new TopicSums(prefix, "", false), sum -> count[0] += sum.topics(), progress);
        return count[0];
    }

    @Override
    public long delete(String prefix, Progress progress, BiConsumer<String, Throwable> failed) {
        long deleted = 0;
        long rejected = 0;
        String after = "";
        boolean done = false;
        while (!done) {
            DeletePrefixRequest request = new DeletePrefixRequest(prefix, after, DELETION_MS);
            DeletePrefixResponse page = KafkaFutures.await(
                    pages.anyBroker("a page").request(request, PageApis.VERSION, DeletePrefixResponse.class));
            if (page.error() == Errors.THROTTLING_QUOTA_EXCEEDED) {
                KafkaFutures.pause(1000);
                continue;
            }
            deleted += page.deleted();
            rejected += page.denied();
            progress.add(page.deleted());
            after = page.next();
            done = after.isEmpty();
        }
        if (rejected > 0) {
            failed.accept(prefix, new TopicAuthorizationException("not authorized to delete " + rejected + " topics"));
        }
        return deleted;
    }

    @Override
    public void close() {
        pages.close();
    }
}
