package io.braid.broker.mirror.operate;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.handler.Futures;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.handler.ResponseMemory;
import io.braid.broker.link.MirrorActivity;
import io.braid.broker.link.MirrorStatus;
import io.braid.broker.link.MirrorStatus.State;
import io.braid.broker.link.MirrorStatus.TopicCounts;
import io.braid.broker.mirror.driver.Activities;
import io.braid.broker.mirror.driver.Drivers;
import io.braid.broker.operator.DescribeMirrorsRequest;
import io.braid.broker.operator.DescribeMirrorsResponse;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.image.TopicImage;
import io.braid.image.config.TopicScopes;
import io.braid.image.link.Promotion;
import io.braid.protocol.network.RequestContext;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles DescribeMirrors, which requires DESCRIBE on the cluster. Partitions, notes and reports name topics and groups,
 * so only a caller who may also alter the cluster, or describe all the link's topics and all groups, receives them.
 *
 * @param background counts the topics
 */
public record DescribeMirrorsHandler(
        MetadataSource metadata, Authorizer authorizer, Activities activities, Executor background)
        implements RespondingHandler<DescribeMirrorsRequest, DescribeMirrorsResponse> {
    /** The estimated heap bytes of one partition in a broker's report. */
    private static final int PARTITION_BYTES = 500;

    @Override
    public Executor executorFor(short version, DescribeMirrorsRequest request) {
        return metadata.image().mirrorLinks().isEmpty() ? INLINE : background;
    }

    @Override
    public CompletableFuture<DescribeMirrorsResponse> respondTo(
            RequestContext context, DescribeMirrorsRequest request) {
        ResponseMemory.of(context)
                .charge((long) PARTITION_BYTES
                        * request.to()
                        * metadata.image().brokers().size());
        return respond(Caller.of(context), context.apiVersion(), request);
    }

    @Override
    public CompletableFuture<DescribeMirrorsResponse> respond(
            Caller caller, short version, DescribeMirrorsRequest request) {
        ClusterImage image = metadata.image();
        List<MirrorLink> links = request.link().isEmpty()
                ? image.mirrorLinks()
                : image.mirrorLink(request.link()).stream().toList();
        if (links.isEmpty() && !request.link().isEmpty()) {
            return CompletableFuture.completedFuture(new DescribeMirrorsResponse(
                    Errors.RESOURCE_NOT_FOUND, AlterMirrorHandler.notFound(request.link())));
        }
        return Futures.all(links.stream()
                        .map(link -> status(caller, image, link, request))
                        .toList())
                .thenApply(DescribeMirrorsResponse::new);
    }

    private CompletableFuture<MirrorStatus> status(
            Caller caller, ClusterImage image, MirrorLink link, DescribeMirrorsRequest request) {
        boolean detailed = seesNames(caller, link);
        TopicCounts topics = count(image, link);
        return activities
                .gather(link, detailed ? request.to() : 0)
                .thenApply(activity -> new MirrorStatus(
                        link.name(),
                        link.source().bootstrapServers(),
                        link.source().clusterId(),
                        link.prefixes(),
                        link.bytesPerSecond(),
                        state(link),
                        Drivers.driverOf(link, image),
                        topics,
                        detailed ? link.promotions() : List.of(),
                        new MirrorActivity(
                                activity.totals(),
                                activity.errors(),
                                activity.partitions().stream()
                                        .skip(request.from())
                                        .toList(),
                                activity.driver().map(driver -> detailed ? driver : withoutNames(driver)))));
    }

    private boolean seesNames(Caller caller, MirrorLink link) {
        Authorizer quiet = authorizer.quietly();
        return quiet.allowsOnCluster(caller, AclOperation.ALTER)
                || (quiet.allowsOnPrefix(caller, AclOperation.DESCRIBE, ResourceType.GROUP, "")
                        && link.scopes().stream()
                                .allMatch(scope -> quiet.allowsOnPrefix(
                                        caller, AclOperation.DESCRIBE, ResourceType.TOPIC, scope.name())));
    }

    private static MirrorActivity.Driver withoutNames(MirrorActivity.Driver driver) {
        return new MirrorActivity.Driver(
                driver.topicsSyncedMs(),
                driver.offsetsSyncedMs(),
                List.of(),
                driver.omittedNotes() + driver.notes().size(),
                Map.of());
    }

    private static State state(MirrorLink link) {
        if (link.finished()) {
            return State.PROMOTED;
        }
        if (link.paused()) {
            return State.PAUSED;
        }
        return link.promotions().stream().allMatch(Promotion::done) ? State.MIRRORING : State.PROMOTING;
    }

    /** Counts the link's topics by their shapes, without reading any name. */
    private static TopicCounts count(ClusterImage image, MirrorLink link) {
        int copying = count(image, shape -> link.created(shape) && shape.acceptsCopies());
        int stopping = count(image, link::hasStopped);
        int promoted = count(image, link::created) - copying - stopping;
        long partitions = image.sumOverTopics(shape -> link.mirrors(shape) ? shape.partitionCount() : 0);
        TopicScopes waiting = new TopicScopes(link.promotions().stream()
                .filter(promotion -> !promotion.done())
                .map(Promotion::scope)
                .toList());
        int promoting = link.scopes().stream().allMatch(waiting::contains)
                ? copying
                : (int) waiting.scopes().stream()
                        .flatMap(scope -> (scope.prefixed()
                                        ? image.topicShapes(scope.name())
                                        : image.topicsAfter(scope, ""))
                                .stream())
                        .filter(shape -> link.created(shape) && shape.acceptsCopies())
                        .count();
        return new TopicCounts(copying - promoting, promoting, stopping, promoted, partitions);
    }

    private static int count(ClusterImage image, Predicate<TopicImage> test) {
        return (int) image.sumOverTopics(shape -> test.test(shape) ? 1 : 0);
    }

    @Override
    public DescribeMirrorsResponse failure(short version, DescribeMirrorsRequest request, Errors error) {
        return new DescribeMirrorsResponse(error, error.message());
    }
}
