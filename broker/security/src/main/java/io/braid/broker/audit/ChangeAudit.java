package io.braid.broker.audit;

import io.braid.broker.access.Caller;
import io.braid.broker.descriptor.ApiDescriptor.Audit;
import io.braid.broker.descriptor.ApiDescriptors;
import io.braid.broker.operator.OperatorApis;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.RequestHandler;
import io.braid.protocol.page.PageApis;
import java.util.EnumMap;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Logs each administrative request that changes state, with its sender and outcome. Thread-safe.
 *
 * <p>A forced end of a transaction appears as {@code request=WriteTxnMarkers}, or as {@code request=InitProducerId} if
 * a tool or a restarted producer aborted it by fencing its producer.
 */
public final class ChangeAudit implements RequestHandler {
    private final RequestHandler next;

    public ChangeAudit(RequestHandler next) {
        this.next = next;
    }

    @Override
    public void handle(RequestContext request) {
        if (ApiDescriptors.of(request.apiKey()).audit() == Audit.AUDITED && AuditLog.LOG.isInfoEnabled()) {
            // The request's buffer is released when the response is sent.
            String description = ChangeSummary.of(request.body());
            request.beforeResponse(response -> write(Caller.of(request), request.apiKey(), description, response));
        }
        next.handle(request);
    }

    /** Logs a change that the broker has requested on behalf of a client. */
    public static void write(Caller caller, ApiMessage request, ApiMessage response) {
        write(caller, request.apiKey(), ChangeSummary.of(request), response);
    }

    /** Logs that InitProducerId, which tools use to end a transaction, has aborted an open one. */
    public static void writeForcedAbort(Caller caller, String transactionalId, long producerId) {
        log(
                caller,
                ApiKeys.INIT_PRODUCER_ID.name,
                "abort producer " + producerId + " of " + transactionalId,
                Map.of(Errors.NONE, 1));
    }

    private static void write(Caller caller, short api, String description, ApiMessage response) {
        Map<Errors, Integer> results = new EnumMap<>(Errors.class);
        results.putAll(ChangeSummary.results(response));
        log(caller, nameOf(api), description + ChangeSummary.created(response), results);
    }

    /** Logs a change, with the number of its items by outcome. */
    public static void log(Caller caller, String request, String description, Map<?, Integer> results) {
        AuditLog.LOG.info(
                "event=change principal={} address={} client={} request={} what={} results={}",
                AuditLog.quoted(caller.principal().toString()),
                caller.remoteAddress().getAddress().getHostAddress(),
                AuditLog.quoted(caller.clientId()),
                request,
                AuditLog.quoted(description),
                results);
    }

    private static String nameOf(short api) {
        if (api == PageApis.DELETE_TOPICS) {
            return PageApis.api(api).name();
        }
        return ApiKeys.hasId(api)
                ? ApiKeys.forId(api).name
                : OperatorApis.api(api).name();
    }
}
