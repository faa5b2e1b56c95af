package io.braid.broker.operate;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.operator.RestartCheck;
import io.braid.broker.operator.RestartCheckRequest;
import io.braid.broker.operator.RestartCheckResponse;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.quorum.message.QuorumInfo;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.ToIntBiFunction;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles RestartCheck by running {@link io.braid.broker.operator.RestartCheck} on the state of this broker and the
 * active controller.
 *
 * @param minInSync returns min.insync.replicas of a topic
 * @param quorum queries the active controller
 * @param background runs the scan of all topics
 */
public record RestartCheckHandler(
        MetadataSource metadata,
        ToIntBiFunction<ClusterImage, TopicImage> minInSync,
        Supplier<CompletableFuture<QuorumInfo>> quorum,
        Executor background)
        implements RespondingHandler<RestartCheckRequest, RestartCheckResponse> {
    @Override
    public CompletableFuture<RestartCheckResponse> respond(Caller caller, short version, RestartCheckRequest request) {
        return quorum.get()
                .handle((info, failure) -> failure == null ? Optional.of(info) : Optional.<QuorumInfo>empty())
                .thenApplyAsync(
                        info -> {
                            ClusterImage image = metadata.image();
                            return new RestartCheckResponse(RestartCheck.reasons(
                                    image, request.brokerId(), topic -> minInSync.applyAsInt(image, topic), info));
                        },
                        background);
    }

    @Override
    public RestartCheckResponse failure(short version, RestartCheckRequest request, Errors error) {
        return new RestartCheckResponse(error, error.message());
    }
}
