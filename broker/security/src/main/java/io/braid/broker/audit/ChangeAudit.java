package io.braid.broker.audit;

import io.braid.broker.access.Caller;
import io.braid.broker.operator.OperatorApis;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.RequestHandler;
import io.braid.protocol.page.PageApis;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Logs each administrative request that changes state, with its sender and outcome. Thread-safe. */
public final class ChangeAudit implements RequestHandler {
    private static final Set<Short> CHANGES = Set.of(
            ApiKeys.CREATE_TOPICS.id,
            ApiKeys.DELETE_TOPICS.id,
            ApiKeys.CREATE_PARTITIONS.id,
            ApiKeys.DELETE_RECORDS.id,
            ApiKeys.DELETE_GROUPS.id,
            ApiKeys.OFFSET_DELETE.id,
            ApiKeys.ALTER_SHARE_GROUP_OFFSETS.id,
            ApiKeys.DELETE_SHARE_GROUP_OFFSETS.id,
            ApiKeys.CREATE_ACLS.id,
            ApiKeys.DELETE_ACLS.id,
            ApiKeys.ALTER_CONFIGS.id,
            ApiKeys.INCREMENTAL_ALTER_CONFIGS.id,
            ApiKeys.ALTER_CLIENT_QUOTAS.id,
            ApiKeys.ALTER_USER_SCRAM_CREDENTIALS.id,
            ApiKeys.CREATE_DELEGATION_TOKEN.id,
            ApiKeys.RENEW_DELEGATION_TOKEN.id,
            ApiKeys.EXPIRE_DELEGATION_TOKEN.id,
            ApiKeys.ALTER_PARTITION_REASSIGNMENTS.id,
            ApiKeys.ELECT_LEADERS.id,
            ApiKeys.WRITE_TXN_MARKERS.id,
            ApiKeys.ADD_RAFT_VOTER.id,
            ApiKeys.REMOVE_RAFT_VOTER.id,
            ApiKeys.UPDATE_FEATURES.id,
            ApiKeys.UNREGISTER_BROKER.id,
            OperatorApis.UPLOAD_SHARDS,
            OperatorApis.SUBMIT_COMMAND,
            OperatorApis.ALTER_MIRROR,
            OperatorApis.REDRIVE_QUEUES,
            OperatorApis.CREATE_BACKUP,
            OperatorApis.HOLD_BACKUP,
            PageApis.DELETE_TOPICS);

    private final RequestHandler next;

    public ChangeAudit(RequestHandler next) {
        this.next = next;
    }

    @Override
    public void handle(RequestContext request) {
        if (CHANGES.contains(request.apiKey()) && AuditLog.LOG.isInfoEnabled()) {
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
                ApiKeys.INIT_PRODUCER_ID.id,
                "abort producer " + producerId + " of " + transactionalId,
                Map.of(Errors.NONE, 1));
    }

    private static void write(Caller caller, short api, String description, ApiMessage response) {
        Map<Errors, Integer> results = new EnumMap<>(Errors.class);
        results.putAll(ChangeSummary.results(response));
        log(caller, api, description + ChangeSummary.created(response), results);
    }

    private static void log(Caller caller, short api, String description, Map<Errors, Integer> results) {
        AuditLog.LOG.info(
                "event=change principal={} address={} client={} request={} what={} results={}",
                AuditLog.quoted(caller.principal().toString()),
                caller.remoteAddress().getAddress().getHostAddress(),
                AuditLog.quoted(caller.clientId()),
                nameOf(api),
                AuditLog.quoted(description),
                results);
    }

    private static String nameOf(short api) {
        if (api == PageApis.DELETE_TOPICS) {
            return PageApis.api(api).name();
        }
        return ApiKeys.hasId(api)
                ? ApiKeys.forId(api).name
                : OperatorApis.CATALOG.api(api).orElseThrow().name();
    }
}
