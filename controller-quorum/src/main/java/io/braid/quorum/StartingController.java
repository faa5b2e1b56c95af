package io.braid.quorum;

import io.braid.controller.CommandResult;
import io.braid.quorum.message.AlterQuorumRequest;
import io.braid.quorum.message.AlterQuorumResponse;
import io.braid.quorum.message.BrokerHeartbeatRequest;
import io.braid.quorum.message.BrokerHeartbeatResponse;
import io.braid.quorum.message.DescribeBalancerRequest;
import io.braid.quorum.message.DescribeBalancerResponse;
import io.braid.quorum.message.FetchMetadataRequest;
import io.braid.quorum.message.FetchMetadataResponse;
import io.braid.quorum.message.QuorumInfo;
import io.braid.quorum.message.QuorumStatusRequest;
import io.braid.quorum.message.QuorumStatusResponse;
import io.braid.quorum.message.RegisterBrokerRequest;
import io.braid.quorum.message.RegisterBrokerResponse;
import io.braid.quorum.message.ReportLoadRequest;
import io.braid.quorum.message.ReportLoadResponse;
import io.braid.quorum.message.SubmitCommandRequest;
import io.braid.quorum.message.SubmitCommandResponse;
import io.braid.quorum.message.VendorResponse.Leader;
import io.braid.quorum.raft.Voter;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Responds for a controller that has not joined the quorum yet. It reports that it is not the leader, so clients try
 * the next controller but keep the connection. Thread-safe.
 */
final class StartingController {
    private static final String STARTING = "this controller is starting";

    private final int nodeId;
    private final BooleanSupplier blank;
    private final QuorumInfo info;

    /**
     * Creates the responder.
     *
     * @param blank reports whether this controller has never been part of a quorum
     * @param announced this controller's Raft address, if the others need it for their {@link ControllerDiscovery}
     */
    StartingController(int nodeId, BooleanSupplier blank, Optional<Voter> announced) {
        this.info = announced
                .map(self ->
                        new QuorumInfo.VoterInfo(self.nodeId(), self.generation(), self.host(), self.port(), -1, -1))
                .map(self -> new QuorumInfo(-1, 0, -1, List.of(self), List.of()))
                .orElse(QuorumInfo.UNKNOWN);
        this.nodeId = nodeId;
        this.blank = blank;
    }

    /** Returns the response, or empty if the request is not a controller request. */
    Optional<ApiMessage> respond(ApiMessage request) {
        if (request instanceof QuorumStatusRequest) {
            return Optional.of(new QuorumStatusResponse(
                    new QuorumStatusResponse.Member(nodeId, blank.getAsBoolean(), "", 0),
                    Leader.UNKNOWN,
                    info,
                    List.of()));
        }
        if (request instanceof RegisterBrokerRequest) {
            return Optional.of(new RegisterBrokerResponse(Errors.NOT_CONTROLLER, STARTING, Leader.UNKNOWN, -1, 0));
        }
        if (request instanceof BrokerHeartbeatRequest) {
            return Optional.of(new BrokerHeartbeatResponse(Errors.NOT_CONTROLLER, STARTING, Leader.UNKNOWN, true, 0));
        }
        if (request instanceof FetchMetadataRequest) {
            return Optional.of(FetchMetadataResponse.failed(Errors.NOT_CONTROLLER, STARTING, Leader.UNKNOWN));
        }
        if (request instanceof SubmitCommandRequest) {
            return Optional.of(new SubmitCommandResponse(
                    Errors.NOT_CONTROLLER,
                    STARTING,
                    Leader.UNKNOWN,
                    CommandResult.failed(Errors.NOT_CONTROLLER, STARTING)));
        }
        if (request instanceof ReportLoadRequest) {
            return Optional.of(new ReportLoadResponse(Errors.NOT_CONTROLLER, Leader.UNKNOWN, 0));
        }
        if (request instanceof DescribeBalancerRequest) {
            return Optional.of(new DescribeBalancerResponse(Errors.NOT_CONTROLLER, STARTING, Leader.UNKNOWN));
        }
        if (request instanceof AlterQuorumRequest) {
            return Optional.of(new AlterQuorumResponse(Errors.NOT_CONTROLLER, STARTING, Leader.UNKNOWN, -1));
        }
        return Optional.empty();
    }
}
