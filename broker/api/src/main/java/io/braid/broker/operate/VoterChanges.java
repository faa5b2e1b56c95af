package io.braid.broker.operate;

import io.braid.broker.access.Caller;
import io.braid.broker.config.value.HostPort;
import io.braid.broker.config.value.QuorumVoter;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.RespondingHandler;
import io.braid.image.ClusterImage;
import io.braid.quorum.message.AlterQuorumRequest;
import io.braid.quorum.message.AlterQuorumResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AddRaftVoterRequestData.Listener;
import org.apache.kafka.common.message.AddRaftVoterResponseData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterResponseData;
import org.apache.kafka.common.message.UnregisterControllerRequestData;
import org.apache.kafka.common.message.UnregisterControllerResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * Handles AddRaftVoter and RemoveRaftVoter (KIP-853) like {@code braid quorum add} and {@code remove}: the response
 * confirms the new list of controllers, and the Raft group follows. Directory ids are ignored, because a controller's
 * generation serves their purpose. Thread-safe.
 *
 * @param quorum sends a change to the active controller
 */
public record VoterChanges(
        MetadataSource metadata, Function<AlterQuorumRequest, CompletableFuture<AlterQuorumResponse>> quorum) {
    /** The name of the endpoint for Raft traffic, as DescribeQuorum reports it. */
    private static final String RAFT_LISTENER = "RAFT";

    private static final int MAX_HOST_LENGTH = 255;

    public void addTo(HandlerTable.Builder table) {
        table.kafka(ApiKeys.ADD_RAFT_VOTER, new Change<>(this::add, VoterChanges::added))
                .kafka(ApiKeys.REMOVE_RAFT_VOTER, new Change<>(this::remove, VoterChanges::removed))
                .kafka(ApiKeys.UNREGISTER_CONTROLLER, new Unregister(metadata));
    }

    /** @param clusterId the cluster that the client expects, or null */
    private CompletableFuture<ApiError> inCluster(String clusterId, Supplier<CompletableFuture<ApiError>> change) {
        String actual = metadata.image().clusterId();
        return clusterId == null || clusterId.equals(actual)
                ? change.get()
                : CompletableFuture.completedFuture(
                        new ApiError(Errors.INCONSISTENT_CLUSTER_ID, "the id of this cluster is " + actual));
    }

    private CompletableFuture<ApiError> add(AddRaftVoterRequestData request) {
        return inCluster(request.clusterId(), () -> addVoter(request));
    }

    private CompletableFuture<ApiError> addVoter(AddRaftVoterRequestData request) {
        QuorumVoter voter;
        try {
            voter = voter(request);
        } catch (IllegalArgumentException e) {
            return invalid("the address of controller " + request.voterId() + " is invalid: " + e.getMessage());
        }
        return send(AlterQuorumRequest.add(voter.id(), voter.host(), voter.controllerPort(), voter.raftPort()));
    }

    /** Uses the first endpoint as the controller listener. Without a RAFT endpoint, the default Raft port applies. */
    private static QuorumVoter voter(AddRaftVoterRequestData request) {
        Listener controller = request.listeners().stream()
                .filter(listener -> !listener.name().equals(RAFT_LISTENER))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the request has no controller listener"));
        if (controller.host().length() > MAX_HOST_LENGTH) {
            throw new IllegalArgumentException("the host has more than " + MAX_HOST_LENGTH + " characters");
        }
        Listener raft = request.listeners().find(RAFT_LISTENER);
        return QuorumVoter.parse(request.voterId() + "@" + new HostPort(controller.host(), controller.port())
                + (raft == null ? "" : ":" + raft.port()));
    }

    private CompletableFuture<ApiError> remove(RemoveRaftVoterRequestData request) {
        int nodeId = request.voterId();
        return inCluster(
                request.clusterId(),
                () -> nodeId < 0
                        ? invalid("the node id must not be negative")
                        : send(AlterQuorumRequest.remove(nodeId)));
    }

    private static CompletableFuture<ApiError> invalid(String message) {
        return CompletableFuture.completedFuture(new ApiError(Errors.INVALID_REQUEST, message));
    }

    private CompletableFuture<ApiError> send(AlterQuorumRequest request) {
        return quorum.apply(request)
                .thenApply(response -> response.error() == Errors.NONE
                        ? ApiError.NONE
                        : new ApiError(kafkaError(request, response.error()), response.message()));
    }

    /** The controller reports every invalid change with the same error, but Kafka has codes for two of them. */
    private Errors kafkaError(AlterQuorumRequest request, Errors error) {
        ClusterImage image = metadata.image();
        if (error != Errors.INVALID_REQUEST || image.controllers().isEmpty()) {
            return error;
        }
        boolean known = image.controller(request.nodeId()).isPresent();
        if (request.change() == AlterQuorumRequest.Change.ADD) {
            return known ? Errors.DUPLICATE_VOTER : error;
        }
        return known ? error : Errors.VOTER_NOT_FOUND;
    }

    /**
     * Handles UnregisterController (KIP-1312). Removing a controller from the quorum also unregisters it, so the request
     * succeeds for every node that is not a member.
     */
    private record Unregister(MetadataSource metadata)
            implements RespondingHandler<UnregisterControllerRequestData, UnregisterControllerResponseData> {
        /** The time for this broker to receive a removal that the client has just requested elsewhere. */
        private static final long REMOVAL_WAIT_MS = 1000;

        @Override
        public CompletableFuture<UnregisterControllerResponseData> respond(
                Caller caller, short version, UnregisterControllerRequestData request) {
            int id = request.controllerId();
            if (metadata.image().controllers().isEmpty()) {
                return CompletableFuture.completedFuture(failure(version, request, Errors.UNSUPPORTED_VERSION)
                        .setErrorMessage("the metadata does not list the controllers yet; raise metadata.version"));
            }
            return metadata.awaitImage(image -> image.controller(id).isEmpty(), REMOVAL_WAIT_MS)
                    .thenApply(
                            removed -> removed
                                    ? new UnregisterControllerResponseData().setErrorMessage(null)
                                    : failure(version, request, Errors.INVALID_REQUEST)
                                            .setErrorMessage(
                                                    "controller " + id
                                                            + " is a member of the quorum; run braid quorum remove, which also unregisters it"));
        }

        @Override
        public UnregisterControllerResponseData failure(
                short version, UnregisterControllerRequestData request, Errors error) {
            return new UnregisterControllerResponseData()
                    .setErrorCode(error.code())
                    .setErrorMessage(error.message());
        }
    }

    private static AddRaftVoterResponseData added(ApiError error) {
        return new AddRaftVoterResponseData().setErrorCode(error.error().code()).setErrorMessage(error.message());
    }

    private static RemoveRaftVoterResponseData removed(ApiError error) {
        return new RemoveRaftVoterResponseData()
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message());
    }

    /** Handles a request whose response has only an error. */
    private record Change<Q extends ApiMessage, R extends ApiMessage>(
            Function<Q, CompletableFuture<ApiError>> change, Function<ApiError, R> response)
            implements RespondingHandler<Q, R> {
        @Override
        public CompletableFuture<R> respond(Caller caller, short version, Q request) {
            return change.apply(request).thenApply(response);
        }

        @Override
        public R failure(short version, Q request, Errors error) {
            return response.apply(new ApiError(error));
        }
    }
}
