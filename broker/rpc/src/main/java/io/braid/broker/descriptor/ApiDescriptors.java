package io.braid.broker.descriptor;

import static io.braid.broker.descriptor.ApiDescriptor.Access.ANYONE;
import static io.braid.broker.descriptor.ApiDescriptor.Access.CLUSTER_ALTER;
import static io.braid.broker.descriptor.ApiDescriptor.Access.CLUSTER_ALTER_CONFIGS;
import static io.braid.broker.descriptor.ApiDescriptor.Access.CLUSTER_DESCRIBE;
import static io.braid.broker.descriptor.ApiDescriptor.Access.CLUSTER_DESCRIBE_CONFIGS;
import static io.braid.broker.descriptor.ApiDescriptor.Access.IN_HANDLER;
import static io.braid.broker.descriptor.ApiDescriptor.Audit.AUDITED;
import static io.braid.broker.descriptor.ApiDescriptor.Audit.UNAUDITED;
import static io.braid.broker.descriptor.ApiDescriptor.Limit.BOUNDED;
import static io.braid.broker.descriptor.ApiDescriptor.Limit.COORDINATOR;
import static io.braid.broker.descriptor.ApiDescriptor.Limit.MEASURED;
import static io.braid.broker.descriptor.ApiDescriptor.Limit.SELF_LIMITED;
import static io.braid.broker.descriptor.ApiDescriptor.Listing.QUEUE_LISTING;
import static io.braid.broker.descriptor.ApiDescriptor.Listing.SHARD_LISTING;
import static io.braid.broker.descriptor.ApiDescriptor.Listing.STORAGE_LISTING;
import static io.braid.broker.descriptor.ApiDescriptor.Listing.UNQUEUED;
import static io.braid.broker.descriptor.ApiDescriptor.Route.DEDICATED;
import static io.braid.broker.descriptor.ApiDescriptor.Route.LOCAL;
import static io.braid.broker.descriptor.ApiDescriptor.Route.ROUTED;

import io.braid.broker.access.Authorizer;
import io.braid.broker.descriptor.ApiDescriptor.Access;
import io.braid.broker.descriptor.ApiDescriptor.Audit;
import io.braid.broker.descriptor.ApiDescriptor.Limit;
import io.braid.broker.descriptor.ApiDescriptor.Route;
import io.braid.broker.feed.FeedApis;
import io.braid.broker.handler.ApiHandler;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.operator.OperatorApis;
import io.braid.protocol.keys.KeyApis;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.scan.ScanApis;
import io.braid.protocol.watch.WatchApi;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;

/** The descriptor of every API on a client listener. A node does not start if a handler has none. */
public final class ApiDescriptors {
    private static final List<ApiDescriptor> KAFKA = List.of(
            api(ApiKeys.ADD_OFFSETS_TO_TXN, ROUTED, IN_HANDLER, BOUNDED, UNAUDITED),
            api(ApiKeys.ADD_PARTITIONS_TO_TXN, ROUTED, IN_HANDLER, BOUNDED, UNAUDITED),
            api(ApiKeys.ADD_RAFT_VOTER, LOCAL, CLUSTER_ALTER, BOUNDED, AUDITED),
            api(ApiKeys.ALTER_CLIENT_QUOTAS, LOCAL, CLUSTER_ALTER_CONFIGS, BOUNDED, AUDITED),
            api(ApiKeys.ALTER_CONFIGS, ROUTED, IN_HANDLER, BOUNDED, AUDITED),
            api(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, LOCAL, CLUSTER_ALTER, MEASURED, AUDITED),
            api(ApiKeys.ALTER_REPLICA_LOG_DIRS, LOCAL, CLUSTER_ALTER, BOUNDED, AUDITED),
            api(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, ROUTED, IN_HANDLER, BOUNDED, AUDITED),
            api(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, LOCAL, CLUSTER_ALTER, BOUNDED, AUDITED),
            api(ApiKeys.API_VERSIONS, LOCAL, ANYONE, BOUNDED, UNAUDITED),
            api(ApiKeys.CONSUMER_GROUP_DESCRIBE, ROUTED, IN_HANDLER, COORDINATOR, UNAUDITED),
            api(ApiKeys.CONSUMER_GROUP_HEARTBEAT, ROUTED, IN_HANDLER, BOUNDED, UNAUDITED),
            api(ApiKeys.CREATE_ACLS, LOCAL, CLUSTER_ALTER, BOUNDED, AUDITED),
            api(ApiKeys.CREATE_DELEGATION_TOKEN, LOCAL, IN_HANDLER, BOUNDED, AUDITED),
            api(ApiKeys.CREATE_PARTITIONS, LOCAL, IN_HANDLER, BOUNDED, AUDITED),
            api(ApiKeys.CREATE_TOPICS, LOCAL, IN_HANDLER, SELF_LIMITED, AUDITED),
            api(ApiKeys.DELETE_ACLS, LOCAL, CLUSTER_ALTER, SELF_LIMITED, AUDITED),
            api(ApiKeys.DELETE_GROUPS, ROUTED, IN_HANDLER, BOUNDED, AUDITED),
            api(ApiKeys.DELETE_RECORDS, ROUTED, IN_HANDLER, BOUNDED, AUDITED),
            api(ApiKeys.DELETE_SHARE_GROUP_OFFSETS, ROUTED, IN_HANDLER, BOUNDED, AUDITED),
            api(ApiKeys.DELETE_TOPICS, LOCAL, IN_HANDLER, BOUNDED, AUDITED),
            api(ApiKeys.DESCRIBE_ACLS, LOCAL, CLUSTER_DESCRIBE, MEASURED, UNAUDITED),
            api(ApiKeys.DESCRIBE_CLIENT_QUOTAS, LOCAL, CLUSTER_DESCRIBE_CONFIGS, MEASURED, UNAUDITED),
            api(ApiKeys.DESCRIBE_CLUSTER, LOCAL, IN_HANDLER, BOUNDED, UNAUDITED),
            api(ApiKeys.DESCRIBE_CONFIGS, ROUTED, IN_HANDLER, MEASURED, UNAUDITED),
            api(ApiKeys.DESCRIBE_DELEGATION_TOKEN, LOCAL, IN_HANDLER, MEASURED, UNAUDITED),
            api(ApiKeys.DESCRIBE_GROUPS, ROUTED, IN_HANDLER, COORDINATOR, UNAUDITED),
            api(ApiKeys.DESCRIBE_LOG_DIRS, ROUTED, CLUSTER_DESCRIBE, MEASURED, UNAUDITED)
                    .queuedAs(SHARD_LISTING),
            api(ApiKeys.DESCRIBE_PRODUCERS, ROUTED, IN_HANDLER, MEASURED, UNAUDITED),
            api(ApiKeys.DESCRIBE_QUORUM, LOCAL, CLUSTER_DESCRIBE, BOUNDED, UNAUDITED),
            api(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, LOCAL, IN_HANDLER, COORDINATOR, UNAUDITED)
                    .queuedAs(QUEUE_LISTING),
            api(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, LOCAL, IN_HANDLER, MEASURED, UNAUDITED),
            api(ApiKeys.DESCRIBE_TRANSACTIONS, ROUTED, IN_HANDLER, COORDINATOR, UNAUDITED),
            api(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, LOCAL, CLUSTER_DESCRIBE, MEASURED, UNAUDITED),
            api(ApiKeys.ELECT_LEADERS, LOCAL, CLUSTER_ALTER, MEASURED, AUDITED),
            api(ApiKeys.END_TXN, ROUTED, IN_HANDLER, BOUNDED, UNAUDITED),
            api(ApiKeys.EXPIRE_DELEGATION_TOKEN, LOCAL, IN_HANDLER, BOUNDED, AUDITED),
            api(ApiKeys.FETCH, DEDICATED, IN_HANDLER, BOUNDED, UNAUDITED),
            api(ApiKeys.FIND_COORDINATOR, LOCAL, IN_HANDLER, BOUNDED, UNAUDITED),
            api(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS, LOCAL, ANYONE, BOUNDED, UNAUDITED),
            api(ApiKeys.HEARTBEAT, ROUTED, IN_HANDLER, BOUNDED, UNAUDITED),
            api(ApiKeys.INCREMENTAL_ALTER_CONFIGS, ROUTED, IN_HANDLER, BOUNDED, AUDITED),
            api(ApiKeys.INIT_PRODUCER_ID, ROUTED, IN_HANDLER, BOUNDED, UNAUDITED),
            api(ApiKeys.JOIN_GROUP, ROUTED, IN_HANDLER, BOUNDED, UNAUDITED),
            api(ApiKeys.LEAVE_GROUP, ROUTED, IN_HANDLER, BOUNDED, UNAUDITED),
            api(ApiKeys.LIST_CONFIG_RESOURCES, LOCAL, CLUSTER_DESCRIBE_CONFIGS, MEASURED, UNAUDITED),
            api(ApiKeys.LIST_GROUPS, ROUTED, IN_HANDLER, COORDINATOR, UNAUDITED).queuedAs(SHARD_LISTING),
            api(ApiKeys.LIST_OFFSETS, ROUTED, IN_HANDLER, BOUNDED, UNAUDITED),
            api(ApiKeys.LIST_PARTITION_REASSIGNMENTS, LOCAL, CLUSTER_DESCRIBE, MEASURED, UNAUDITED),
            api(ApiKeys.LIST_TRANSACTIONS, ROUTED, IN_HANDLER, COORDINATOR, UNAUDITED)
                    .queuedAs(SHARD_LISTING),
            api(ApiKeys.METADATA, LOCAL, IN_HANDLER, SELF_LIMITED, UNAUDITED),
            api(ApiKeys.OFFSET_COMMIT, ROUTED, IN_HANDLER, BOUNDED, UNAUDITED),
            api(ApiKeys.OFFSET_DELETE, ROUTED, IN_HANDLER, BOUNDED, AUDITED),
            api(ApiKeys.OFFSET_FETCH, ROUTED, IN_HANDLER, COORDINATOR, UNAUDITED),
            api(ApiKeys.OFFSET_FOR_LEADER_EPOCH, ROUTED, IN_HANDLER, BOUNDED, UNAUDITED),
            api(ApiKeys.PRODUCE, ROUTED, IN_HANDLER, BOUNDED, UNAUDITED),
            api(ApiKeys.PUSH_TELEMETRY, LOCAL, ANYONE, BOUNDED, UNAUDITED),
            api(ApiKeys.REMOVE_RAFT_VOTER, LOCAL, CLUSTER_ALTER, BOUNDED, AUDITED),
            api(ApiKeys.RENEW_DELEGATION_TOKEN, LOCAL, IN_HANDLER, BOUNDED, AUDITED),
            api(ApiKeys.SASL_AUTHENTICATE, LOCAL, ANYONE, BOUNDED, UNAUDITED),
            api(ApiKeys.SASL_HANDSHAKE, LOCAL, ANYONE, BOUNDED, UNAUDITED),
            api(ApiKeys.SHARE_ACKNOWLEDGE, DEDICATED, IN_HANDLER, BOUNDED, UNAUDITED),
            api(ApiKeys.SHARE_FETCH, DEDICATED, IN_HANDLER, BOUNDED, UNAUDITED),
            api(ApiKeys.SHARE_GROUP_DESCRIBE, ROUTED, IN_HANDLER, COORDINATOR, UNAUDITED),
            api(ApiKeys.SHARE_GROUP_HEARTBEAT, ROUTED, IN_HANDLER, BOUNDED, UNAUDITED),
            api(ApiKeys.STREAMS_GROUP_DESCRIBE, ROUTED, IN_HANDLER, COORDINATOR, UNAUDITED),
            api(ApiKeys.STREAMS_GROUP_HEARTBEAT, ROUTED, IN_HANDLER, COORDINATOR, UNAUDITED),
            api(ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE, LOCAL, IN_HANDLER, BOUNDED, AUDITED),
            api(ApiKeys.SYNC_GROUP, ROUTED, IN_HANDLER, BOUNDED, UNAUDITED),
            api(ApiKeys.TXN_OFFSET_COMMIT, ROUTED, IN_HANDLER, BOUNDED, UNAUDITED),
            api(ApiKeys.UNREGISTER_BROKER, LOCAL, CLUSTER_ALTER, BOUNDED, AUDITED),
            api(ApiKeys.UNREGISTER_CONTROLLER, LOCAL, CLUSTER_ALTER, BOUNDED, AUDITED),
            api(ApiKeys.UPDATE_FEATURES, LOCAL, CLUSTER_ALTER, BOUNDED, AUDITED),
            api(ApiKeys.WRITE_TXN_MARKERS, ROUTED, IN_HANDLER, BOUNDED, AUDITED));

    private static final List<ApiDescriptor> BRAID = List.of(
            api(OperatorApis.DESCRIBE_SHARDS, LOCAL, CLUSTER_DESCRIBE, BOUNDED, UNAUDITED),
            api(OperatorApis.SHARD_STATS, ROUTED, CLUSTER_DESCRIBE, BOUNDED, UNAUDITED),
            api(OperatorApis.RESTART_CHECK, LOCAL, CLUSTER_DESCRIBE, BOUNDED, UNAUDITED),
            api(OperatorApis.DESCRIBE_HEALTH, ROUTED, CLUSTER_DESCRIBE, BOUNDED, UNAUDITED),
            api(OperatorApis.DESCRIBE_BALANCER, LOCAL, CLUSTER_DESCRIBE, MEASURED, UNAUDITED),
            api(OperatorApis.DESCRIBE_STORAGE, LOCAL, CLUSTER_DESCRIBE, MEASURED, UNAUDITED)
                    .queuedAs(STORAGE_LISTING),
            api(OperatorApis.UPLOAD_SHARDS, LOCAL, CLUSTER_ALTER, MEASURED, AUDITED)
                    .queuedAs(STORAGE_LISTING),
            api(OperatorApis.DESCRIBE_MOVES, LOCAL, CLUSTER_DESCRIBE, BOUNDED, UNAUDITED),
            api(OperatorApis.DESCRIBE_MIRRORS, LOCAL, CLUSTER_DESCRIBE, BOUNDED, UNAUDITED),
            api(OperatorApis.ALTER_MIRROR, LOCAL, CLUSTER_ALTER, BOUNDED, AUDITED),
            api(OperatorApis.MIRROR_TOPICS, LOCAL, CLUSTER_DESCRIBE, BOUNDED, UNAUDITED),
            api(OperatorApis.LIST_QUEUES, LOCAL, IN_HANDLER, MEASURED, UNAUDITED)
                    .queuedAs(QUEUE_LISTING),
            api(OperatorApis.DESCRIBE_QUEUES, LOCAL, IN_HANDLER, MEASURED, UNAUDITED)
                    .queuedAs(QUEUE_LISTING),
            api(OperatorApis.REDRIVE_QUEUES, LOCAL, IN_HANDLER, MEASURED, AUDITED)
                    .queuedAs(QUEUE_LISTING),
            api(OperatorApis.CREATE_BACKUP, LOCAL, CLUSTER_ALTER, BOUNDED, AUDITED),
            api(OperatorApis.LIST_BACKUPS, LOCAL, CLUSTER_DESCRIBE, MEASURED, UNAUDITED),
            api(OperatorApis.VERIFY_BACKUP, LOCAL, CLUSTER_ALTER, BOUNDED, UNAUDITED),
            api(OperatorApis.HOLD_BACKUP, LOCAL, CLUSTER_ALTER, BOUNDED, AUDITED),
            api(OperatorApis.START_RESTORE, LOCAL, CLUSTER_ALTER, BOUNDED, AUDITED),
            api(OperatorApis.ERASE, LOCAL, IN_HANDLER, BOUNDED, AUDITED),
            api(OperatorApis.LIST_ERASURES, LOCAL, IN_HANDLER, MEASURED, UNAUDITED),
            api(OperatorApis.ALTER_ERASURES, LOCAL, CLUSTER_ALTER, BOUNDED, AUDITED),
            api(OperatorApis.END_RESTORE, LOCAL, CLUSTER_ALTER, BOUNDED, AUDITED),
            api(OperatorApis.LIST_RESTORES, LOCAL, CLUSTER_DESCRIBE, MEASURED, UNAUDITED),
            api(OperatorApis.SUBMIT_COMMAND, LOCAL, CLUSTER_ALTER, BOUNDED, AUDITED),
            api(PageApis.GROUPS, ROUTED, IN_HANDLER, COORDINATOR, UNAUDITED),
            api(PageApis.GROUP_MEMBERS, ROUTED, IN_HANDLER, COORDINATOR, UNAUDITED),
            api(PageApis.GROUP_PARTITIONS, ROUTED, IN_HANDLER, COORDINATOR, UNAUDITED),
            api(PageApis.TOPIC_SUMS, ROUTED, IN_HANDLER, MEASURED, UNAUDITED),
            api(PageApis.DELETE_TOPICS, LOCAL, IN_HANDLER, BOUNDED, AUDITED),
            api(PageApis.TRANSACTIONS, ROUTED, IN_HANDLER, COORDINATOR, UNAUDITED),
            api(PageApis.ACLS, LOCAL, CLUSTER_DESCRIBE, MEASURED, UNAUDITED),
            api(PageApis.QUOTAS, LOCAL, CLUSTER_DESCRIBE_CONFIGS, MEASURED, UNAUDITED),
            api(PageApis.SCHEMA_REGISTRY, LOCAL, IN_HANDLER, MEASURED, UNAUDITED), // its routes audit their changes
            api(FeedApis.PARTITION_CHANGES, ROUTED, IN_HANDLER, MEASURED, UNAUDITED),
            api(FeedApis.SHARD_PARTITIONS, ROUTED, IN_HANDLER, MEASURED, UNAUDITED),
            api(FeedApis.OFFSET_CHANGES, ROUTED, IN_HANDLER, MEASURED, UNAUDITED),
            api(FeedApis.TOPIC_CHANGES, ROUTED, IN_HANDLER, MEASURED, UNAUDITED),
            api(FeedApis.SYNC_ERASURES, ROUTED, IN_HANDLER, MEASURED, UNAUDITED),
            api(FeedApis.RULES, ROUTED, IN_HANDLER, MEASURED, UNAUDITED),
            api(FeedApis.SCHEMAS, ROUTED, IN_HANDLER, MEASURED, UNAUDITED),
            api(KeyApis.APPEND_KEYS, LOCAL, IN_HANDLER, BOUNDED, UNAUDITED),
            api(KeyApis.READ_KEYS, ROUTED, IN_HANDLER, BOUNDED, UNAUDITED),
            api(ScanApis.SCAN_FETCH, DEDICATED, IN_HANDLER, BOUNDED, UNAUDITED),
            api(ScanApis.LOCATE_OFFSETS, DEDICATED, IN_HANDLER, MEASURED, UNAUDITED),
            api(ScanApis.RESUME_POINTS, ROUTED, IN_HANDLER, COORDINATOR, UNAUDITED),
            api(ScanApis.LIST_MATCHES, DEDICATED, IN_HANDLER, MEASURED, UNAUDITED),
            api(WatchApi.KEY, LOCAL, IN_HANDLER, BOUNDED, UNAUDITED),
            api(WatchApi.DIRECT_KEY, LOCAL, IN_HANDLER, BOUNDED, UNAUDITED));

    /** Indexed by key, so that a lookup neither boxes nor allocates. */
    private static final ApiDescriptor[] BY_KEY = index();

    private ApiDescriptors() {}

    public static List<ApiDescriptor> all() {
        return Stream.concat(KAFKA.stream(), BRAID.stream()).toList();
    }

    public static boolean has(short key) {
        return key >= 0 && key < BY_KEY.length && BY_KEY[key] != null;
    }

    /** Accepts any key, because a newer gateway can forward an API that the handler table will reject. */
    public static ApiDescriptor of(short key) {
        return has(key) ? BY_KEY[key] : api(key, LOCAL, IN_HANDLER, BOUNDED, UNAUDITED);
    }

    /** Returns the guard that enforces the descriptors' permissions on the cluster. */
    public static HandlerTable.Guard guard(Authorizer authorizer) {
        return (key, handler) -> {
            if (!has(key)) {
                throw new IllegalStateException("API " + key + " has no descriptor; add it to ApiDescriptors");
            }
            return of(key).access()
                    .onCluster()
                    .<ApiHandler>map(operation ->
                            new ClusterPermissionCheck<>(authorizer, operation, (RespondingHandler<?, ?>) handler))
                    .orElse(handler);
        };
    }

    private static ApiDescriptor api(ApiKeys key, Route route, Access access, Limit limit, Audit audit) {
        return api(key.id, route, access, limit, audit);
    }

    private static ApiDescriptor api(short key, Route route, Access access, Limit limit, Audit audit) {
        return new ApiDescriptor(key, route, access, limit, audit, UNQUEUED);
    }

    private static ApiDescriptor[] index() {
        int highestKey = all().stream().mapToInt(ApiDescriptor::key).max().orElseThrow();
        ApiDescriptor[] byKey = new ApiDescriptor[highestKey + 1];
        for (ApiDescriptor api : all()) {
            if (byKey[api.key()] != null) {
                throw new IllegalStateException("API " + api.key() + " has two descriptors");
            }
            byKey[api.key()] = api;
        }
        return byKey;
    }
}
