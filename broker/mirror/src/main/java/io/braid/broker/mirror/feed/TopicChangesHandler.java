package io.braid.broker.mirror.feed;

import io.braid.broker.access.Caller;
import io.braid.broker.config.DynamicConfigs;
import io.braid.broker.config.TopicConfigs;
import io.braid.broker.feed.FeedApis;
import io.braid.broker.feed.TopicChangesRequest;
import io.braid.broker.feed.TopicChangesResponse;
import io.braid.broker.feed.TopicChangesResponse.Entry;
import io.braid.broker.handler.PageCollector;
import io.braid.broker.metadata.WatchHistory;
import io.braid.image.ClusterImage;
import io.braid.image.CreationStamps;
import io.braid.image.PrefixRules;
import io.braid.image.RetentionPause;
import io.braid.image.TopicImage;
import io.braid.image.placement.PoolClass;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/** Handles TopicChanges, from the history that metadata watches use. */
final class TopicChangesHandler extends FeedHandler<TopicChangesRequest, TopicChangesResponse> {
    /** The maximum number of different settings in a page. */
    private static final int MAX_SETTINGS = 1_000;

    private record HashedRules(PrefixRules rules, long hash) {}

    private final TopicConfigs configs;
    private volatile HashedRules hashed = new HashedRules(PrefixRules.NONE, 0);

    TopicChangesHandler(FeedHandlers node) {
        super(node, AclOperation.DESCRIBE_CONFIGS, TopicChangesResponse::new);
        this.configs = new TopicConfigs(node.config().values());
    }

    @Override
    CompletableFuture<TopicChangesResponse> respond(Caller caller, TopicChangesRequest request, Prefixes prefixes) {
        if (request.afterVersion() == TopicChangesRequest.ALL) {
            ClusterImage image = node.metadata().image();
            return CompletableFuture.completedFuture(page(image, allNames(image, prefixes, request.after())));
        }
        WatchHistory.State state =
                node.history().since(request.afterVersion(), node.metadata().image());
        return CompletableFuture.completedFuture(node.history()
                .changedTopics(state, request.afterVersion())
                .map(changed -> page(state.image(), changedNames(changed, prefixes, request.after())))
                .orElseGet(() -> new TopicChangesResponse(Errors.OFFSET_OUT_OF_RANGE)));
    }

    /** Returns the first names after a cursor: one more than a page holds, if there are that many. */
    private static List<String> allNames(ClusterImage image, Prefixes prefixes, String after) {
        return prefixes.stream()
                .flatMap(prefix -> image.topicNames(prefix, after).stream())
                .filter(name -> !name.equals(after))
                .limit(FeedApis.PAGE_ITEMS + 1)
                .toList();
    }

    private static List<String> changedNames(Set<String> changed, Prefixes prefixes, String after) {
        PageCollector<String> first = new PageCollector<>(after, FeedApis.PAGE_ITEMS + 1);
        changed.stream().filter(prefixes::matches).forEach(name -> first.offer(name, name));
        return first.page().entries();
    }

    private TopicChangesResponse page(ClusterImage image, List<String> names) {
        List<Entry> entries = new ArrayList<>();
        Set<Map<String, String>> settings = new HashSet<>();
        int taken = 0;
        while (taken < Math.min(names.size(), FeedApis.PAGE_ITEMS) && settings.size() < MAX_SETTINGS) {
            String name = names.get(taken++);
            Optional<TopicImage> topic = image.topic(name);
            if (topic.isEmpty()) {
                entries.add(new Entry(name, Uuid.ZERO_UUID, 0, Map.of(), 0, false));
            } else if (!topic.get().internal()) {
                Map<String, String> own = new TreeMap<>(topic.get().configs());
                own.remove(TopicImage.PLACEMENT_EPOCH);
                own.remove(RetentionPause.OWNER_KEY);
                own.remove(CreationStamps.CONFIG);
                settings.add(own);
                entries.add(new Entry(
                        name,
                        topic.get().id(),
                        topic.get().partitionCount(),
                        own,
                        image.replicationFactor(topic.get(), 0),
                        isViewable(image, topic.get())));
            }
        }
        String next = taken < names.size() ? names.get(taken - 1) : "";
        return new TopicChangesResponse(node.view(image), hash(image.prefixRules()), defaults(image), entries, next);
    }

    private static boolean isViewable(ClusterImage image, TopicImage topic) {
        return image.pool(topic.placements().last().poolId())
                .filter(pool -> pool.poolClass() == PoolClass.INTERNAL_AND_COMPACTED)
                .isEmpty();
    }

    private Map<String, String> defaults(ClusterImage image) {
        Map<String, String> defaults = new TreeMap<>();
        configs.describe(Map.of(), List.of(), DynamicConfigs.of(image, node.nodeId()))
                .forEach(entry -> defaults.put(entry.name(), entry.value()));
        return defaults;
    }

    /** Returns a hash that is the same on all brokers. Images share their rules until one changes. */
    @SuppressWarnings("ReferenceEquality")
    private long hash(PrefixRules rules) {
        HashedRules known = hashed;
        if (known.rules() != rules) {
            long[] sum = {0};
            rules.forEach(rule -> sum[0] += UUID.nameUUIDFromBytes(
                            (rule.prefix() + new TreeMap<>(rule.settings())).getBytes(StandardCharsets.UTF_8))
                    .getMostSignificantBits());
            known = new HashedRules(rules, sum[0]);
            hashed = known;
        }
        return known.hash();
    }
}
