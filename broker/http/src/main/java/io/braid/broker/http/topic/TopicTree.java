package io.braid.broker.http.topic;

import io.braid.broker.access.DescribableTopics;
import io.braid.broker.handler.Futures;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.ListPage;
import io.braid.broker.http.api.Paging;
import io.braid.broker.http.topic.LargeSums.AgedSum;
import io.braid.broker.operations.TopicSums;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import io.braid.protocol.json.Fields;
import io.braid.protocol.page.PartitionCursor;
import io.braid.protocol.page.TopicSum;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Lists topics as a tree, grouped by the name component between a prefix and the next separator. The cost of a page
 * depends on its number of entries, not on the number of topics under them. Totals of few partitions are computed
 * immediately, and the others in the background.
 */
record TopicTree(Cluster cluster, LargeSums large) {
    /** The maximum number of topics that one page visits to add up partition counts. */
    private static final int MAX_COUNTED = 20_000;

    /** The number of topics that a partly visible branch may still visit once its page has reached that maximum. */
    private static final int MIN_COUNTED_PER_BRANCH = 100;

    /**
     * A branch of the tree, or a single topic.
     *
     * @param topics the number of topics in the branch; 1 for a topic, or -1 if each of too many needs authorizing
     * @param partitions their total partition count, or -1 if there are too many topics to count
     */
    private record Level(String text, boolean isTopic, int topics, long partitions) {}

    CompletableFuture<Response> page(Call call, String separator) {
        String prefix = call.query().text("prefix", "");
        Paging paging = Paging.of(call.query());
        ClusterImage image = cluster.image();
        String first = paging.after().endsWith(separator) ? paging.after() + Character.MAX_VALUE : paging.first();
        List<String> names = DescribableTopics.candidates(image, cluster.authorizer(), call.caller(), prefix, first);
        List<Level> levels = new ArrayList<>();
        int room = MAX_COUNTED;
        boolean more = false;
        int at = 0;
        while (at < names.size() && !more) {
            String name = names.get(at);
            int cut = name.indexOf(separator, prefix.length());
            String text = cut < 0 ? name : name.substring(0, cut + separator.length());
            int end = cut < 0 ? at + 1 : at + branchSize(image, names.subList(at, names.size()), text);
            Optional<Level> level = level(call, image, names.subList(at, end), text, cut < 0, room);
            more = level.isPresent() && levels.size() == paging.limit();
            if (level.isPresent() && !more) {
                levels.add(level.get());
                room -= level.get().topics() < 0
                        ? room
                        : level.get().partitions() < 0 ? 0 : level.get().topics();
            }
            at = end;
        }
        String next = more ? levels.get(levels.size() - 1).text() : "";
        return stored(call.client(), image, prefix, separator, levels).thenApply(sums -> {
            Map<String, AgedSum> cached = cached(call.client(), levels);
            return new ListPage<>(levels, next).toResponse("levels", level -> fields(image, level, sums, cached));
        });
    }

    /** Counts the leading names with a prefix. Random access is slow, so this searches only if ACLs have omitted some. */
    private static int branchSize(ClusterImage image, List<String> names, String prefix) {
        int max = Math.min(names.size(), image.topicNames(prefix, names.get(0)).size());
        if (names.get(max - 1).startsWith(prefix)) {
            return max;
        }
        int found = Collections.binarySearch(names.subList(0, max), prefix + Character.MAX_VALUE);
        return found >= 0 ? found : -found - 1;
    }

    /** Summarizes one branch or topic. Returns empty if the caller may describe none of its topics. */
    private Optional<Level> level(
            Call call, ClusterImage image, List<String> names, String text, boolean isTopic, int room) {
        boolean seesAll = !isTopic
                && cluster.authorizer()
                        .quietly()
                        .allowsOnPrefix(call.caller(), AclOperation.DESCRIBE, ResourceType.TOPIC, text);
        if (seesAll && names.size() > room) {
            return Optional.of(new Level(text, false, names.size(), -1));
        }
        int topics = 0;
        long partitions = 0;
        for (String name : names) {
            Optional<TopicImage> topic = image.topic(name).filter(one -> !one.internal());
            if (topic.isPresent()
                    && (seesAll
                            || cluster.authorizer()
                                    .quietly()
                                    .allowsOnTopic(call.caller(), AclOperation.DESCRIBE, name))) {
                if (++topics > Math.max(room, MIN_COUNTED_PER_BRANCH)) {
                    return Optional.of(new Level(text, false, -1, -1));
                }
                partitions += topic.get().partitionCount();
            }
        }
        return topics == 0 ? Optional.empty() : Optional.of(new Level(text, isTopic, topics, partitions));
    }

    /** Returns the totals by level name. Omits a level if it has too many partitions or a broker does not respond. */
    private static CompletableFuture<Map<String, TopicSum>> stored(
            Client client, ClusterImage image, String prefix, String separator, List<Level> levels) {
        Map<String, TopicSum> sums = new ConcurrentHashMap<>();
        List<CompletableFuture<Void>> responses = new ArrayList<>();
        int from = 0;
        while (from < levels.size()) {
            int to = from;
            long partitions = 0;
            while (to < levels.size()
                    && levels.get(to).partitions() >= 0
                    && partitions + levels.get(to).partitions() <= StoredSums.MAX_PARTITIONS) {
                partitions += levels.get(to++).partitions();
            }
            if (to == from) {
                from++;
                continue;
            }
            Level last = levels.get(to - 1);
            responses.add(StoredSums.byLevel(
                            client,
                            image,
                            new TopicSums(prefix, separator, true),
                            new PartitionCursor(levels.get(from).text(), 0),
                            new PartitionCursor(last.text() + (last.isTopic() ? '\0' : Character.MAX_VALUE), 0))
                    .thenAccept(sums::putAll));
            from = to;
        }
        return Futures.all(responses).thenApply(done -> sums);
    }

    /** Returns the cached totals of levels with very many partitions. */
    private Map<String, AgedSum> cached(Client client, List<Level> levels) {
        Map<Boolean, List<String>> byIsTopic = levels.stream()
                .filter(level -> level.partitions() < 0 || level.partitions() > StoredSums.MAX_PARTITIONS)
                .collect(Collectors.partitioningBy(
                        Level::isTopic, Collectors.mapping(Level::text, Collectors.toList())));
        return large.of(client, byIsTopic.get(true), byIsTopic.get(false));
    }

    private static Fields fields(
            ClusterImage image, Level level, Map<String, TopicSum> sums, Map<String, AgedSum> cached) {
        Optional<AgedSum> aged = Optional.ofNullable(cached.get(level.text()));
        Optional<TopicSum> stored = aged.map(AgedSum::sum).or(() -> Optional.ofNullable(sums.get(level.text())));
        Optional<ViewImage> view =
                image.topic(level.text()).filter(topic -> level.isTopic()).flatMap(TopicImage::asView);
        return Fields.of(level.isTopic() ? "name" : "prefix", level.text())
                .with("topics", level.topics() >= 0 ? level.topics() : stored.map(TopicSum::topics))
                .with("view", view.map(ViewImage::prefix))
                .with("partitions", level.partitions() >= 0 ? level.partitions() : stored.map(TopicSum::partitions))
                .with("records", stored.map(TopicSum::records))
                .with("bytes", stored.map(TopicSum::bytes))
                .with("totalsAgeMs", aged.map(AgedSum::ageMs));
    }
}
