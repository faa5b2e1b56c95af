package io.braid.broker.descriptor;

import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;

/** The decisions that every API of a client listener requires. Immutable. */
public record ApiDescriptor(short key, Route route, Access access, Limit limit, Audit audit, Listing listing) {
    /** The way in which a gateway serves the API. */
    public enum Route {
        /** The gateway's own broker can serve every request. */
        LOCAL,
        /** The gateway forwards requests by the API's entry in its routing table. */
        ROUTED,
        /** The gateway has separate code for fetches, share sessions and scans. */
        DEDICATED
    }

    /** The permission that the API requires. A permission on the cluster is checked before the handler runs. */
    public enum Access {
        ANYONE,
        /** The permissions depend on the request, or filter the response. */
        IN_HANDLER,
        CLUSTER_DESCRIBE,
        CLUSTER_ALTER,
        CLUSTER_DESCRIBE_CONFIGS,
        CLUSTER_ALTER_CONFIGS;

        Optional<AclOperation> onCluster() {
            return switch (this) {
                case ANYONE, IN_HANDLER -> Optional.empty();
                case CLUSTER_DESCRIBE -> Optional.of(AclOperation.DESCRIBE);
                case CLUSTER_ALTER -> Optional.of(AclOperation.ALTER);
                case CLUSTER_DESCRIBE_CONFIGS -> Optional.of(AclOperation.DESCRIBE_CONFIGS);
                case CLUSTER_ALTER_CONFIGS -> Optional.of(AclOperation.ALTER_CONFIGS);
            };
        }
    }

    /** The limit on the memory of a response. */
    public enum Limit {
        /** The request, a constant or another budget bounds the response. */
        BOUNDED,
        /** The response is charged to the response budget, and is replaced by an error if it does not fit. */
        MEASURED,
        /** Like MEASURED, for clients that retry after COORDINATOR_LOAD_IN_PROGRESS, but not after a timeout. */
        COORDINATOR,
        /** The handler enforces the budget, because the response is too large to measure twice or reports changes. */
        SELF_LIMITED
    }

    /** Whether the audit log records each request. It must record every administrative change. */
    public enum Audit {
        AUDITED,
        UNAUDITED
    }

    /** The queue that limits concurrent requests whose responses can be charged only once they are complete. */
    public enum Listing {
        UNQUEUED,
        /** The response is collected from this broker's shards. */
        SHARD_LISTING,
        /** The request gathers a group's queues, and may wait for unavailable shards. */
        QUEUE_LISTING,
        /** The request holds a report of every replica. */
        STORAGE_LISTING
    }

    ApiDescriptor queuedAs(Listing queue) {
        if (limit == Limit.BOUNDED) {
            throw new IllegalArgumentException("API " + key + " is queued, so its response must be charged");
        }
        return new ApiDescriptor(key, route, access, limit, audit, queue);
    }
}
