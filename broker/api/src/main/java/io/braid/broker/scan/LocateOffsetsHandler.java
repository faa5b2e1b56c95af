package io.braid.broker.scan;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.shard.read.CommittedLog;
import io.braid.broker.shard.read.RangeSnapshot;
import io.braid.broker.shard.read.SharedLogSnapshot;
import io.braid.image.TopicImage;
import io.braid.log.disk.CorruptBatchException;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.read.TopicRanges;
import io.braid.log.remote.NotCachedException;
import io.braid.protocol.scan.LocateOffsetsRequest;
import io.braid.protocol.scan.LocateOffsetsResponse;
import io.braid.protocol.scan.PartitionOffset;
import io.braid.protocol.scan.PatternSlots;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ScanApis;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles LocateOffsets. It examines one shard at a time, so a request holds one snapshot and one reader thread. */
public record LocateOffsetsHandler(ScanService service)
        implements RespondingHandler<LocateOffsetsRequest, LocateOffsetsResponse> {
    private static final Logger LOG = LoggerFactory.getLogger(LocateOffsetsHandler.class);

    private record Captured(CommittedLog log, RangeSnapshot partitions) {}

    @Override
    public Executor executor() {
        return service.readers();
    }

    @Override
    public CompletableFuture<LocateOffsetsResponse> respond(
            Caller caller, short version, LocateOffsetsRequest request) {
        if (PatternSlots.isId(request.topicId()) && isValid(request)) {
            return new ListedOffsets(service, request).locate(caller);
        }
        Optional<TopicImage> topic = service.metadata().image().topic(request.topicId());
        Errors error = isValid(request) ? service.check(caller, topic, request.partitions()) : Errors.INVALID_REQUEST;
        if (error != Errors.NONE) {
            return CompletableFuture.completedFuture(failure(version, request, error));
        }
        TopicRanges selected = new TopicRanges(request.topicId(), request.partitions());
        OffsetLocator locator = new OffsetLocator(caller, request, topic.orElseThrow()::shardOf);
        CompletableFuture<Void> located = CompletableFuture.completedFuture(null);
        for (int shardId : request.shards()) {
            located = located.thenCompose(previous ->
                            service.capture(shardId, (shard, log) -> new Captured(log, shard.range(selected))))
                    .thenAcceptAsync(shard -> locate(locator, selected, shard), service.readers());
        }
        return located.thenApply(done -> locator.finish(service));
    }

    @Override
    public LocateOffsetsResponse failure(short version, LocateOffsetsRequest request, Errors error) {
        return new LocateOffsetsResponse(error, List.of(), List.of(), RangeSet.EMPTY);
    }

    private void locate(OffsetLocator locator, TopicRanges selected, Captured shard) {
        SharedLogSnapshot log = shard.log().log();
        // This image is newer than the snapshot, so it explains any records that a move or a deletion has removed.
        TopicImage topic =
                service.metadata().image().topic(selected.topicId()).orElseThrow(Errors.UNKNOWN_TOPIC_ID::exception);
        try {
            if (log.entries().mayHoldUncounted(selected)) {
                throw Errors.UNSUPPORTED_FOR_MESSAGE_FORMAT.exception();
            }
            locator.add(topic, shard.log(), shard.partitions());
        } catch (IOException e) {
            throw readFailure(e, log.shardId());
        }
    }

    static ApiException readFailure(IOException e, int shardId) {
        if (e instanceof SegmentDeletedException
                || e instanceof ClosedChannelException
                || e instanceof NotCachedException) {
            return Errors.OFFSET_NOT_AVAILABLE.exception(); // The client retries.
        }
        LOG.error("event=locate_failed shard={}", shardId, e);
        return (e instanceof CorruptBatchException ? Errors.CORRUPT_MESSAGE : Errors.KAFKA_STORAGE_ERROR).exception();
    }

    private static boolean isValid(LocateOffsetsRequest request) {
        int previous = -1;
        for (PartitionOffset offset : request.offsets()) {
            if (offset.partition() <= previous) {
                return false;
            }
            previous = offset.partition();
        }
        return request.partitions().end() - request.partitions().first() <= ScanApis.LOCATE_PARTITIONS
                && request.listed().size() <= ScanApis.MAX_LISTED
                && request.shards().size() <= ScanApis.MAX_POSITIONS
                && new HashSet<>(request.shards()).size() == request.shards().size();
    }
}
