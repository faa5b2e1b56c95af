package io.braid.cli.connection;

import io.braid.broker.operations.RequestSender;
import io.braid.client.network.BrokerLink;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.page.PageResponse;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Sends requests over a ready link, on its event loop. The error of a page fails the future, so that the client retries
 * the request if that can help.
 */
public record LinkSender(BrokerLink link, Duration timeout) implements RequestSender {
    /** Errors that are returned to the caller, because an immediate retry on the same broker would not help. */
    private static final Set<Errors> RETURNED_ERRORS = Set.of(Errors.NOT_COORDINATOR, Errors.THROTTLING_QUOTA_EXCEEDED);

    @Override
    public CompletableFuture<ApiMessage> exchange(ApiMessage request, int version) {
        short api = request.apiKey();
        if (ApiKeys.hasId(api)) {
            return link.send(api, link.versions().version(ApiKeys.forId(api), version), request, timeout);
        }
        if (!link.versions().speaks(api)) {
            throw new UnsupportedVersionException("broker " + link.node().id() + " does not support "
                    + PageApis.api(api).name());
        }
        return link.send(api, PageApis.VERSION, request, timeout).thenApply(response -> {
            if (response instanceof PageResponse page && !RETURNED_ERRORS.contains(page.error())) {
                page.error().maybeThrow();
            }
            return response;
        });
    }
}
