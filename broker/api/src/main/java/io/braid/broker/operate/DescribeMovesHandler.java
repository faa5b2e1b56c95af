package io.braid.broker.operate;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.handler.Futures;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.operator.DescribeMovesRequest;
import io.braid.broker.operator.DescribeMovesResponse;
import io.braid.broker.operator.DescribeMovesResponse.Move;
import io.braid.broker.peer.MoveRequest;
import io.braid.broker.peer.MoveResponse;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.Location;
import io.braid.image.placement.Relocation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles DescribeMoves. Queries the leaders of both copies for the progress of a move.
 *
 * @param leaders sends a request to the leader of its shard
 */
public record DescribeMovesHandler(
        MetadataSource metadata,
        Authorizer authorizer,
        Function<MoveRequest, CompletableFuture<MoveResponse>> leaders,
        Executor executor)
        implements RespondingHandler<DescribeMovesRequest, DescribeMovesResponse> {
    /** The maximum number of moves in a response. */
    public static final int MAX_MOVES = 200;

    private static final long QUERY_TIMEOUT_MS = 2_000;

    @Override
    public CompletableFuture<DescribeMovesResponse> respond(
            Caller caller, short version, DescribeMovesRequest request) {
        ClusterImage image = metadata.image();
        Predicate<TopicImage> visible =
                topic -> authorizer.quietly().allowsOnTopic(caller, AclOperation.DESCRIBE, topic.name());
        Optional<TopicImage> requested = image.topic(request.topic()).filter(visible);
        if (requested.isEmpty() && !request.topic().isEmpty()) {
            return CompletableFuture.completedFuture(new DescribeMovesResponse(
                    Errors.UNKNOWN_TOPIC_OR_PARTITION, "topic " + request.topic() + " does not exist"));
        }
        List<TopicImage> topics = requested.map(List::of).orElseGet(image::relocatedTopics).stream()
                .filter(topic -> topic.relocations().activeCount() > 0)
                .filter(visible)
                .sorted(Comparator.comparing(TopicImage::name))
                .toList();
        List<CompletableFuture<Move>> moves = new ArrayList<>();
        int total = collect(image, topics, true, moves) + collect(image, topics, false, moves);
        return Futures.all(moves)
                .thenApply(all -> new DescribeMovesResponse(
                        requested.map(TopicImage::id).orElse(Uuid.ZERO_UUID),
                        requested.map(TopicImage::partitionCount).orElse(0),
                        total,
                        all));
    }

    /** Adds the moves that have begun, or the others, while there is room. Returns their total number. */
    private int collect(
            ClusterImage image, List<TopicImage> topics, boolean begun, List<CompletableFuture<Move>> moves) {
        int count = 0;
        for (TopicImage topic : topics) {
            for (Relocation relocation : topic.relocations().sorted()) {
                if (relocation.move().filter(move -> move.hasBegun() == begun).isPresent()) {
                    count++;
                    if (moves.size() < MAX_MOVES) {
                        moves.add(describe(image, topic, relocation));
                    }
                }
            }
        }
        return count;
    }

    private CompletableFuture<Move> describe(ClusterImage image, TopicImage topic, Relocation relocation) {
        Relocation.Move state = relocation.move().orElseThrow();
        Move move = new Move(
                topic.name(),
                relocation.partition(),
                relocation.home().shardId(),
                relocation.destination(),
                image.shard(relocation.destination()).orElseThrow().target(),
                state.automatic(),
                state.hasBegun(),
                DescribeMovesResponse.UNKNOWN,
                DescribeMovesResponse.UNKNOWN);
        if (!state.hasBegun()) {
            return CompletableFuture.completedFuture(move);
        }
        CompletableFuture<Move> measured = offsets(topic, relocation.home())
                .thenCombine(offsets(topic, state.target()), (source, target) -> withProgress(move, source, target));
        return metadata.runtime().completeOnTimeout(measured, move, QUERY_TIMEOUT_MS);
    }

    private CompletableFuture<MoveResponse> offsets(TopicImage topic, Location copy) {
        return leaders.apply(new MoveRequest(topic.id(), copy, Optional.empty()));
    }

    private static Move withProgress(Move move, MoveResponse source, MoveResponse target) {
        if (source.error() != Errors.NONE || target.error() != Errors.NONE) {
            return move;
        }
        long all = source.endOffset() - source.logStartOffset();
        return move.withProgress(all, Math.max(0, Math.min(all, source.endOffset() - target.endOffset())));
    }

    @Override
    public DescribeMovesResponse failure(short version, DescribeMovesRequest request, Errors error) {
        return new DescribeMovesResponse(error, error.message());
    }
}
