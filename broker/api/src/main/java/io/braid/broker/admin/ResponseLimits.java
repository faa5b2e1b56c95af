package io.braid.broker.admin;

import io.braid.broker.feed.FeedApis;
import io.braid.broker.handler.ChargingHandler;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.ResponseBudget;
import io.braid.broker.handler.ResponseMemory;
import io.braid.broker.metadata.MetadataHandler;
import io.braid.broker.operator.OperatorApis;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.RequestHandler;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.scan.ScanApis;
import java.util.BitSet;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the memory of responses that can be much larger than their request. Each gets a {@link ResponseMemory}. A
 * {@link ChargingHandler} charges it while building; any other response is charged by its encoded size when it is
 * complete. A response that does not fit is replaced by the API's error response. Thread-safe.
 */
public final class ResponseLimits {
    private static final Logger LOG = LoggerFactory.getLogger(ResponseLimits.class);
    private static final long WARNING_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

    /** APIs whose clients retry after {@link Errors#COORDINATOR_LOAD_IN_PROGRESS}, but not after a timeout. */
    private static final BitSet COORDINATOR_APIS = keys(
            ApiKeys.OFFSET_FETCH.id,
            ApiKeys.DESCRIBE_GROUPS.id,
            ApiKeys.CONSUMER_GROUP_DESCRIBE.id,
            ApiKeys.STREAMS_GROUP_HEARTBEAT.id,
            ApiKeys.STREAMS_GROUP_DESCRIBE.id,
            ApiKeys.SHARE_GROUP_DESCRIBE.id,
            ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS.id,
            ApiKeys.LIST_GROUPS.id,
            ApiKeys.LIST_TRANSACTIONS.id,
            ApiKeys.DESCRIBE_TRANSACTIONS.id,
            ScanApis.RESUME_POINTS,
            PageApis.GROUPS,
            PageApis.GROUP_MEMBERS,
            PageApis.GROUP_PARTITIONS,
            PageApis.TRANSACTIONS);

    private static final BitSet MEASURED = keys(
            ApiKeys.DESCRIBE_CONFIGS.id,
            ApiKeys.LIST_CONFIG_RESOURCES.id,
            ApiKeys.DESCRIBE_TOPIC_PARTITIONS.id,
            ApiKeys.DESCRIBE_LOG_DIRS.id,
            ApiKeys.DESCRIBE_PRODUCERS.id,
            ApiKeys.DESCRIBE_ACLS.id,
            ApiKeys.DESCRIBE_CLIENT_QUOTAS.id,
            ApiKeys.DESCRIBE_DELEGATION_TOKEN.id,
            ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS.id,
            ApiKeys.LIST_PARTITION_REASSIGNMENTS.id,
            ApiKeys.ALTER_PARTITION_REASSIGNMENTS.id,
            ApiKeys.ELECT_LEADERS.id,
            FeedApis.PARTITION_CHANGES,
            FeedApis.SHARD_PARTITIONS,
            FeedApis.OFFSET_CHANGES,
            FeedApis.TOPIC_CHANGES,
            FeedApis.RULES,
            ScanApis.LOCATE_OFFSETS,
            ScanApis.LIST_MATCHES,
            OperatorApis.DESCRIBE_BALANCER,
            OperatorApis.DESCRIBE_STORAGE,
            OperatorApis.UPLOAD_SHARDS,
            OperatorApis.LIST_QUEUES,
            OperatorApis.DESCRIBE_QUEUES,
            OperatorApis.REDRIVE_QUEUES,
            OperatorApis.LIST_BACKUPS,
            PageApis.TOPIC_SUMS,
            PageApis.ACLS,
            PageApis.QUOTAS);

    /**
     * APIs whose handlers enforce the limits themselves, because the response is too large to measure twice or reports
     * completed changes.
     */
    private static final BitSet SELF_LIMITED =
            keys(ApiKeys.METADATA.id, ApiKeys.CREATE_TOPICS.id, ApiKeys.DELETE_ACLS.id);

    private final ResponseBudget budget;
    private final HandlerTable handlers;
    private final AtomicLong warnedNs = new AtomicLong(System.nanoTime() - WARNING_INTERVAL_NS);

    /** @param handlers builds the error responses */
    public ResponseLimits(ResponseBudget budget, HandlerTable handlers) {
        this.budget = budget;
        this.handlers = handlers;
    }

    /** Returns a handler that limits the responses of the next one. Requests may pass through several of these. */
    public RequestHandler before(RequestHandler next) {
        return request -> {
            short key = request.apiKey();
            if ((COORDINATOR_APIS.get(key) || MEASURED.get(key) || SELF_LIMITED.get(key))
                    && request.responseGuard().isEmpty()) {
                request.guardResponse(new LimitedResponse(request));
            }
            next.handle(request);
        };
    }

    private static BitSet keys(short... ids) {
        BitSet keys = new BitSet();
        for (short id : ids) {
            keys.set(id);
        }
        return keys;
    }

    private final class LimitedResponse extends ResponseMemory {
        private final RequestContext request;

        LimitedResponse(RequestContext request) {
            super(
                    budget,
                    request.principal(),
                    request.isForwarded(),
                    COORDINATOR_APIS.get(request.apiKey())
                            ? Errors.COORDINATOR_LOAD_IN_PROGRESS
                            : Errors.REQUEST_TIMED_OUT);
            this.request = request;
        }

        @Override
        protected Optional<ApiMessage> check(ApiMessage response) {
            Optional<ApiException> earlier = rejection();
            if (earlier.isPresent()) {
                return rejected(earlier.get());
            }
            if (SELF_LIMITED.get(request.apiKey())) {
                return Optional.of(response);
            }
            try {
                if (isCharged()) {
                    checkSize(response, request.apiVersion());
                } else {
                    charge(response, request.apiVersion());
                }
                return Optional.of(response);
            } catch (ApiException e) {
                return rejected(e);
            }
        }

        @Override
        public void onTruncated() {
            warn(exceedsWireLimit());
        }

        private Optional<ApiMessage> rejected(ApiException reason) {
            warn(reason);
            if (listsAllTopics()) {
                return Optional.empty(); // clients would read the error response as a cluster without topics
            }
            ApiMessage failure = handlers.failure(request.apiVersion(), request.body(), Errors.forException(reason));
            ErrorMessages.set(failure, request.apiVersion(), reason.getMessage());
            return Optional.of(failure);
        }

        private boolean listsAllTopics() {
            ApiMessage body = request.body();
            return (body instanceof MetadataRequestData metadata
                            && MetadataHandler.wantsAll(request.apiVersion(), metadata))
                    || (body instanceof DescribeTopicPartitionsRequestData page
                            && page.topics().isEmpty());
        }

        private void warn(ApiException reason) {
            long nowNs = System.nanoTime();
            long lastNs = warnedNs.get();
            if (nowNs - lastNs >= WARNING_INTERVAL_NS && warnedNs.compareAndSet(lastNs, nowNs)) {
                LOG.warn(
                        "event=response_rejected api={} principal={} {} reason=\"{}\"",
                        handlers.catalog().name(request.apiKey()),
                        request.principal(),
                        request.connection(),
                        reason.getMessage());
            }
        }
    }
}
