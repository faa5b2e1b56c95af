package io.braid.broker.feed;

import io.braid.protocol.Api;
import io.braid.protocol.ApiCatalog;

/** The keys and limits of the change feeds. All have version 0, and respond without waiting for a change. */
public final class FeedApis {
    /** Returns the partitions whose end offset or log start offset has changed, by shard. */
    public static final short PARTITION_CHANGES = 10_070;

    /** Returns a page of the partitions that have data in one shard. */
    public static final short SHARD_PARTITIONS = 10_071;

    /** Returns the partitions for which groups have committed offsets, by partition of the offsets topic. */
    public static final short OFFSET_CHANGES = 10_072;

    /** Returns a page of the topics that changed after a metadata version, or of all topics. */
    public static final short TOPIC_CHANGES = 10_073;

    /** Returns a page of prefix rules. */
    public static final short RULES = 10_074;

    public static final short VERSION = 0;

    /** The maximum number of partitions, topics or rules in one response. */
    public static final int PAGE_ITEMS = 10_000;

    /** The maximum number of prefixes in one request. */
    public static final int MAX_PREFIXES = 1_000;

    public static final ApiCatalog CATALOG = addTo(ApiCatalog.builder()).build();

    private FeedApis() {}

    public static Api api(short key) {
        return CATALOG.api(key).orElseThrow();
    }

    /** Adds the feeds to a client's catalog. */
    public static ApiCatalog.Builder addTo(ApiCatalog.Builder catalog) {
        addChanges(catalog, PARTITION_CHANGES, "PartitionChanges");
        addChanges(catalog, OFFSET_CHANGES, "OffsetChanges");
        return catalog.vendor(
                        SHARD_PARTITIONS,
                        "ListShardPartitions",
                        ShardPartitionsRequest::new,
                        ShardPartitionsResponse::new)
                .vendor(TOPIC_CHANGES, "TopicChanges", TopicChangesRequest::new, TopicChangesResponse::new)
                .vendor(RULES, "ListRulesPage", RulesRequest::new, RulesResponse::new);
    }

    private static void addChanges(ApiCatalog.Builder catalog, short key, String name) {
        catalog.vendor(key, name, () -> new ChangesRequest(key), () -> new ChangesResponse(key));
    }
}
