package io.braid.broker.move;

import io.braid.broker.peer.MoveRequest;
import io.braid.broker.peer.MoveRequest.Chunk;
import io.braid.broker.peer.MoveRequest.Handover;
import io.braid.broker.peer.MoveRequest.Writer;
import io.braid.broker.peer.MoveResponse;
import io.braid.broker.shard.replica.CopiedBatches;
import io.braid.broker.shard.replica.MetadataFence;
import io.braid.broker.shard.replica.PartitionCopy;
import io.braid.image.ClusterImage;
import io.braid.image.CopyKey;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/**
 * The target's side of moves. A copy is <em>ready</em> once it has all batches and state, and the shard has joined all its
 * open transactions. From then on, the copy may already be the partition's home without this broker knowing, so the
 * markers of those transactions must wait. The next chunk from the source ends that. Owned by the shard thread.
 */
final class Arrivals {
    /** The latest request for a copy. */
    private record Arrival(long round, int leaderEpoch, boolean ready) {}

    private final MoveHost host;
    private final MoveEnvironment environment;
    private final Map<CopyKey, Arrival> arrivals = new HashMap<>();
    private long markedLsn;

    Arrivals(MoveHost host, MoveEnvironment environment) {
        this.host = host;
        this.environment = environment;
    }

    void inherit(Arrivals previous) {
        arrivals.putAll(previous.arrivals);
    }

    boolean isReady(CopyKey key) {
        Arrival arrival = arrivals.get(key);
        return arrival != null && arrival.ready();
    }

    /** Forgets the attempts that have succeeded or no longer can. */
    void sweep(ClusterImage image) {
        if (arrivals.entrySet()
                .removeIf(each ->
                        each.getValue().leaderEpoch() != host.leaderEpoch() || !isExpected(each.getKey(), image))) {
            host.onReleased();
        }
    }

    private static boolean isExpected(CopyKey key, ClusterImage image) {
        return key.incomingIn(image)
                .filter(found ->
                        image.shard(found.home().shardId()).orElseThrow().leaderEpoch()
                                == found.move().orElseThrow().sourceEpoch())
                .isPresent();
    }

    void handle(MoveRequest request, Consumer<MoveResponse> respond, long nowMs) {
        CopyKey key = CopyKey.at(request.topicId(), request.location());
        if (host.leaderEpoch() < 0 || !host.replica().settled()) {
            respond.accept(new MoveResponse(Errors.NOT_LEADER_OR_FOLLOWER));
        } else if (request.chunk().isEmpty()) {
            respond.accept(offsets(key, MoveResponse.NOT_READY));
        } else {
            append(key, request.chunk().get(), respond, nowMs);
        }
    }

    private int row(CopyKey key) {
        return host.replica().find(key.topicId(), key.storedAs());
    }

    private MoveResponse offsets(CopyKey key, int readyEpoch) {
        int row = row(key);
        if (row < 0) {
            return new MoveResponse(0, 0, readyEpoch);
        }
        return host.log().partitions().copy(row).movedAway()
                ? new MoveResponse(Errors.NOT_LEADER_OR_FOLLOWER)
                : new MoveResponse(
                        host.replica().logStartOffset(row), host.replica().highWatermark(row), readyEpoch);
    }

    private void append(CopyKey key, Chunk chunk, Consumer<MoveResponse> respond, long nowMs) {
        ClusterImage image = environment.image();
        Arrival last = arrivals.get(key);
        if (!isExpected(key, image) || (last != null && last.round() >= chunk.round())) {
            respond.accept(new MoveResponse(Errors.NO_REASSIGNMENT_IN_PROGRESS));
            return;
        }
        Arrival arrival = new Arrival(chunk.round(), host.leaderEpoch(), false);
        arrivals.put(key, arrival);
        host.onReleased();
        CopiedBatches batches = CopiedBatches.of(ByteBuffer.wrap(chunk.batches()), chunk.fromOffset());
        if (batches.sizeInBytes() < chunk.batches().length) {
            respond.accept(new MoveResponse(Errors.CORRUPT_MESSAGE));
            return;
        }
        PartitionCopy copy = new PartitionCopy(
                        key.topicId(), key.storedAs(), batches, environment.durability(key.topicId()))
                .moved(chunk.mirroredEnd(), chunk.leaderEpoch())
                .logStart(chunk.logStartOffset())
                .skipTo(chunk.endOffset());
        copy.asAppend().fencedBy(MetadataFence.of(image, host.shardId(), environment::image));
        host.then(host.append(copy, nowMs), (ignored, laterMs) -> {
            Errors error = isCurrent(key, arrival) ? errorOf(copy) : Errors.NO_REASSIGNMENT_IN_PROGRESS;
            if (error != Errors.NONE) {
                respond.accept(new MoveResponse(error));
            } else if (copy.rejection().isEmpty() && chunk.handover().isPresent()) {
                takeOver(key, arrival, chunk.handover().get(), respond);
            } else if (chunk.flush()) {
                host.then(
                        flushAndMark(arrival),
                        (done, flushedMs) -> respond.accept(
                                done.failure() == null && isCurrent(key, arrival)
                                        ? offsets(key, MoveResponse.NOT_READY)
                                        : new MoveResponse(Errors.NO_REASSIGNMENT_IN_PROGRESS)));
            } else {
                respond.accept(offsets(key, MoveResponse.NOT_READY));
            }
        });
    }

    private CompletableFuture<Void> flushAndMark(Arrival arrival) {
        long lsn = host.replica().commitLsn();
        markedLsn = lsn;
        return host.flushed()
                .thenCompose(flushed -> environment.markArrival(host.shardId(), arrival.leaderEpoch(), lsn));
    }

    private boolean isCurrent(CopyKey key, Arrival arrival) {
        return arrival.equals(arrivals.get(key))
                && arrival.leaderEpoch() == host.leaderEpoch()
                && isExpected(key, environment.image());
    }

    private static Errors errorOf(PartitionCopy copy) {
        if (copy.error() != Errors.NONE || copy.rejection().isEmpty()) {
            return copy.error();
        }
        return switch (copy.rejection().get()) {
            case WRONG_OFFSET -> Errors.NONE;
            case MARKER_REMOVED -> Errors.INVALID_TXN_STATE;
            case TOO_MANY_TRANSACTIONS -> Errors.POLICY_VIOLATION;
            default -> Errors.NO_REASSIGNMENT_IN_PROGRESS;
        };
    }

    private void takeOver(CopyKey key, Arrival arrival, Handover handover, Consumer<MoveResponse> respond) {
        Set<Long> open = host.copies().ownTransactions(row(key));
        List<Writer> writers = handover.writers().stream()
                .filter(writer -> open.contains(writer.producerId()))
                .toList();
        if (writers.size() < open.size()) {
            respond.accept(new MoveResponse(Errors.INVALID_TXN_STATE));
            return;
        }
        FirstSequences.apply(host.log().producers(), row(key), handover.sequences());
        CompletableFuture<Void> joined =
                CompletableFuture.allOf(writers.stream().map(host::join).toArray(CompletableFuture<?>[]::new));
        CompletableFuture<Void> stored =
                environment.carried().replace(key.topicId(), key.locationIn(host.shardId()), handover.state());
        host.then(
                CompletableFuture.allOf(joined, handover.state().length == 0 ? stored : host.flushedAfter(stored)),
                (result, nowMs) -> {
                    if (result.failure() != null || !isCurrent(key, arrival)) {
                        respond.accept(new MoveResponse(Errors.COORDINATOR_NOT_AVAILABLE));
                        return;
                    }
                    boolean ready = writers.stream()
                            .allMatch(writer -> host.writer(writer.producerId()).equals(Optional.of(writer)));
                    arrivals.put(key, new Arrival(arrival.round(), arrival.leaderEpoch(), ready));
                    respond.accept(offsets(key, ready ? arrival.leaderEpoch() : MoveResponse.NOT_READY));
                    if (ready && host.replica().commitLsn() > markedLsn) {
                        // Covers the batches since the copy's fsync. The paused writers do not wait for it.
                        var unused = flushAndMark(arrival);
                    }
                });
    }
}
