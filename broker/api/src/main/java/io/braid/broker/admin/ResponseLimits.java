package io.braid.broker.admin;

import io.braid.broker.descriptor.ApiDescriptor.Limit;
import io.braid.broker.descriptor.ApiDescriptors;
import io.braid.broker.handler.ChargingHandler;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.ResponseBudget;
import io.braid.broker.handler.ResponseMemory;
import io.braid.broker.metadata.MetadataHandler;
import io.braid.protocol.limit.LogLimiter;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.RequestHandler;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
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

    private final NodeRuntime runtime;
    private final ResponseBudget budget;
    private final HandlerTable handlers;
    private final LogLimiter warnings = new LogLimiter(WARNING_INTERVAL_NS);

    /** @param handlers builds the error responses */
    public ResponseLimits(NodeRuntime runtime, ResponseBudget budget, HandlerTable handlers) {
        this.runtime = runtime;
        this.budget = budget;
        this.handlers = handlers;
    }

    /** Returns a handler that limits the responses of the next one. Requests may pass through several of these. */
    public RequestHandler before(RequestHandler next) {
        return request -> {
            Limit limit = ApiDescriptors.of(request.apiKey()).limit();
            if (limit != Limit.BOUNDED && request.responseGuard().isEmpty()) {
                request.guardResponse(new LimitedResponse(request, limit));
            }
            next.handle(request);
        };
    }

    private final class LimitedResponse extends ResponseMemory {
        private final RequestContext request;
        private final Limit limit;

        LimitedResponse(RequestContext request, Limit limit) {
            super(
                    budget,
                    request.principal(),
                    request.isForwarded(),
                    limit == Limit.COORDINATOR ? Errors.COORDINATOR_LOAD_IN_PROGRESS : Errors.REQUEST_TIMED_OUT);
            this.request = request;
            this.limit = limit;
        }

        @Override
        protected Optional<ApiMessage> check(ApiMessage response) {
            Optional<ApiException> earlier = rejection();
            if (earlier.isPresent()) {
                return rejected(earlier.get());
            }
            if (limit == Limit.SELF_LIMITED) {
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
            AdminErrorMessages.set(failure, request.apiVersion(), reason.getMessage());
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
            if (warnings.tryAcquire(runtime.nowNs())) {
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
