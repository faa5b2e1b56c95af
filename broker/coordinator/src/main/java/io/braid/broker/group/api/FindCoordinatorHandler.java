package io.braid.broker.group.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.coordinator.CoordinatorTopic;
import io.braid.broker.group.service.GroupCoordinator;
import io.braid.broker.handler.GatewayView;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.transaction.coordinator.TransactionCoordinator;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles FindCoordinator for one or several (KIP-699) group ids or transactional ids. Creates the internal topics on
 * first use.
 *
 * @param gateways returns the node that a listener's clients see instead of the brokers, if it is a gateway
 *     listener
 */
public record FindCoordinatorHandler(
        GroupCoordinator groups,
        TransactionCoordinator transactions,
        Authorizer authorizer,
        Function<String, Optional<GatewayView.Node>> gateways)
        implements RespondingHandler<FindCoordinatorRequestData, FindCoordinatorResponseData> {
    private static final int BATCHED_VERSION = 4;
    private static final byte GROUP = 0;
    private static final byte TRANSACTION = 1;
    private static final byte SHARE = 2;

    @Override
    public CompletableFuture<FindCoordinatorResponseData> respond(
            Caller caller, short version, FindCoordinatorRequestData request) {
        List<String> keys = keys(version, request);
        Errors rejection = switch (request.keyType()) {
            case GROUP, TRANSACTION -> Errors.NONE;
            case SHARE -> Errors.UNSUPPORTED_VERSION;
            default -> Errors.INVALID_REQUEST;
        };
        if (rejection != Errors.NONE) {
            return CompletableFuture.completedFuture(failure(version, request, rejection));
        }
        boolean ofGroups = request.keyType() == GROUP;
        ResourceType resource = ofGroups ? ResourceType.GROUP : ResourceType.TRANSACTIONAL_ID;
        Errors forbidden = ofGroups ? Errors.GROUP_AUTHORIZATION_FAILED : Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
        Optional<GatewayView.Node> gateway = gateways.apply(caller.listener());
        // Every broker has this listener.
        String listener = gateway.isPresent() ? ReplicationApis.LISTENER : caller.listener();
        CompletableFuture<List<Coordinator>> coordinators =
                ofGroups ? groups.find(keys, listener) : transactions.find(keys, listener);
        return coordinators.thenApply(found -> {
            List<Coordinator> rows = new ArrayList<>();
            for (Coordinator one : found) {
                boolean allowed = authorizer.allows(caller, AclOperation.DESCRIBE, resource, one.key());
                rows.add(allowed ? advertised(one, gateway) : CoordinatorTopic.failed(one.key(), forbidden));
            }
            return response(version, rows);
        });
    }

    @Override
    public FindCoordinatorResponseData failure(short version, FindCoordinatorRequestData request, Errors error) {
        return response(
                version,
                keys(version, request).stream()
                        .map(key -> CoordinatorTopic.failed(key, error))
                        .toList());
    }

    private static List<String> keys(short version, FindCoordinatorRequestData request) {
        return version >= BATCHED_VERSION ? request.coordinatorKeys() : List.of(request.key());
    }

    private static Coordinator advertised(Coordinator found, Optional<GatewayView.Node> gateway) {
        return gateway.filter(node -> found.errorCode() == Errors.NONE.code())
                .map(node -> found.setNodeId(node.id()).setHost(node.host()).setPort(node.port()))
                .orElse(found);
    }

    private static FindCoordinatorResponseData response(short version, List<Coordinator> rows) {
        if (version >= BATCHED_VERSION) {
            return new FindCoordinatorResponseData().setCoordinators(rows);
        }
        Coordinator only = rows.get(0);
        return new FindCoordinatorResponseData()
                .setErrorCode(only.errorCode())
                .setErrorMessage(only.errorMessage())
                .setNodeId(only.nodeId())
                .setHost(only.host())
                .setPort(only.port());
    }
}
