package io.braid.protocol.page;

import io.braid.protocol.Api;
import io.braid.protocol.ApiCatalog;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;

/** The keys of the paged APIs. All have version 0, and brokers that support them list them in ApiVersions. */
public final class PageApis {
    public static final short GROUPS = 10_060;
    public static final short GROUP_MEMBERS = 10_061;
    public static final short GROUP_PARTITIONS = 10_062;
    public static final short TOPIC_SUMS = 10_063;
    public static final short DELETE_TOPICS = 10_064;

    /** The paged form of ListTransactions. */
    public static final short TRANSACTIONS = 10_065;
    /** The paged form of DescribeAcls. */
    public static final short ACLS = 10_066;
    /** The paged form of DescribeClientQuotas. */
    public static final short QUOTAS = 10_067;

    public static final short VERSION = 0;

    private static final Map<Short, KafkaList> LISTS = Map.of(
            TRANSACTIONS,
            new KafkaList(ApiKeys.LIST_TRANSACTIONS, (short) 2),
            ACLS,
            new KafkaList(ApiKeys.DESCRIBE_ACLS, (short) 3),
            QUOTAS,
            new KafkaList(ApiKeys.DESCRIBE_CLIENT_QUOTAS, (short) 1));

    /** The catalog of all paged APIs. */
    public static final ApiCatalog CATALOG = addTo(ApiCatalog.builder()).build();

    private PageApis() {}

    /** Returns the request type of a key. */
    public static Api api(short key) {
        return CATALOG.api(key).orElseThrow();
    }

    /** Returns the unpaged Kafka API that a key wraps. */
    static KafkaList kafkaOf(short key) {
        return LISTS.get(key);
    }

    private static ApiCatalog.Builder addList(ApiCatalog.Builder catalog, short key, String name) {
        return catalog.vendor(key, name, () -> new ListPageRequest(key), () -> new ListPageResponse(key));
    }

    /** Adds the paged APIs to a client's catalog. */
    public static ApiCatalog.Builder addTo(ApiCatalog.Builder catalog) {
        addList(catalog, TRANSACTIONS, "ListTransactionsPage");
        addList(catalog, ACLS, "DescribeAclsPage");
        addList(catalog, QUOTAS, "DescribeClientQuotasPage");
        return catalog.vendor(GROUPS, "ListGroupsPage", GroupsPageRequest::new, GroupsPageResponse::new)
                .vendor(GROUP_MEMBERS, "DescribeGroupMembers", GroupMembersRequest::new, GroupMembersResponse::new)
                .vendor(
                        GROUP_PARTITIONS,
                        "DescribeGroupPartitions",
                        GroupPartitionsRequest::new,
                        GroupPartitionsResponse::new)
                .vendor(TOPIC_SUMS, "SumTopics", TopicSumsRequest::new, TopicSumsResponse::new)
                .vendor(DELETE_TOPICS, "DeleteTopicsByPrefix", DeletePrefixRequest::new, DeletePrefixResponse::new);
    }
}
