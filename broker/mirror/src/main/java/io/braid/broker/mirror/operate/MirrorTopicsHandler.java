package io.braid.broker.mirror.operate;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.operator.MirrorTopicsRequest;
import io.braid.broker.operator.MirrorTopicsResponse;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles MirrorTopics, which requires DESCRIBE on the cluster and omits the topics that the caller may not describe.
 *
 * @param background scans the topics
 */
public record MirrorTopicsHandler(MetadataSource metadata, Authorizer authorizer, Executor background)
        implements RespondingHandler<MirrorTopicsRequest, MirrorTopicsResponse> {
    private static final int PAGE_TOPICS = 1_000;

    @Override
    public Executor executorFor(short version, MirrorTopicsRequest request) {
        return background;
    }

    @Override
    public CompletableFuture<MirrorTopicsResponse> respond(Caller caller, short version, MirrorTopicsRequest request) {
        ClusterImage image = metadata.image();
        return CompletableFuture.completedFuture(image.mirrorLink(request.link())
                .map(link -> page(caller, link, image.topicsAfter(request.scope(), request.after())))
                .orElseGet(() -> new MirrorTopicsResponse(
                        Errors.RESOURCE_NOT_FOUND, AlterMirrorHandler.notFound(request.link()))));
    }

    private MirrorTopicsResponse page(Caller caller, MirrorLink link, List<TopicImage> candidates) {
        Authorizer quiet = authorizer.quietly();
        List<MirrorTopicsResponse.Topic> page = new ArrayList<>();
        for (TopicImage topic : candidates) {
            if (link.created(topic) && quiet.allowsOnTopic(caller, AclOperation.DESCRIBE, topic.name())) {
                if (page.size() == PAGE_TOPICS) {
                    return new MirrorTopicsResponse(
                            page, page.get(PAGE_TOPICS - 1).name());
                }
                page.add(new MirrorTopicsResponse.Topic(
                        topic.name(), topic.partitionCount(), link.stateOf(topic), topic.sourceId()));
            }
        }
        return new MirrorTopicsResponse(page, "");
    }

    @Override
    public MirrorTopicsResponse failure(short version, MirrorTopicsRequest request, Errors error) {
        return new MirrorTopicsResponse(error, error.message());
    }
}
