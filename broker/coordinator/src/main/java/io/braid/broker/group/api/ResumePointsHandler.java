package io.braid.broker.group.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.group.service.GroupCoordinator;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.RespondingHandler;
import io.braid.protocol.scan.PatternSlots;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ResumePointsRequest;
import io.braid.protocol.scan.ResumePointsResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/** Handles ResumePoints, which requires the same permissions as an offset commit. */
public record ResumePointsHandler(GroupCoordinator groups, MetadataSource metadata, Authorizer authorizer)
        implements RespondingHandler<ResumePointsRequest, ResumePointsResponse> {

    @Override
    public CompletableFuture<ResumePointsResponse> respond(Caller caller, short version, ResumePointsRequest request) {
        Errors error = authorize(caller, request);
        return error == Errors.NONE
                ? groups.resumePoints(request, GroupAccess.info(caller, version))
                : CompletableFuture.completedFuture(failure(version, request, error));
    }

    private Errors authorize(Caller caller, ResumePointsRequest request) {
        if (!GroupAccess.allows(authorizer, caller, AclOperation.READ, request.groupId())) {
            return Errors.GROUP_AUTHORIZATION_FAILED;
        }
        return metadata.image()
                .topic(request.topicId())
                .map(topic -> authorizer.allowsOnTopic(caller, AclOperation.READ, topic.name())
                        ? Errors.NONE
                        : Errors.TOPIC_AUTHORIZATION_FAILED)
                // Only a member that may read a pattern owns its slots.
                .orElse(PatternSlots.isId(request.topicId()) ? Errors.NONE : Errors.UNKNOWN_TOPIC_ID);
    }

    @Override
    public ResumePointsResponse failure(short version, ResumePointsRequest request, Errors error) {
        return new ResumePointsResponse(error, List.of(), RangeSet.EMPTY);
    }
}
