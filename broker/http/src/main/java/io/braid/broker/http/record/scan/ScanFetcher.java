package io.braid.broker.http.record.scan;

import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.record.format.RecordDecoder;
import io.braid.broker.http.record.read.RecordSource;
import io.braid.broker.http.record.read.ScanWarning;
import io.braid.broker.reader.Fetched;
import io.braid.protocol.scan.ScanFetchResponse;
import io.braid.protocol.scan.ShardPosition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;

/**
 * Fills the empty lanes of a scan, with at most one request in flight per leader and one for all moved partitions. A
 * request outlasts the call that sent it, so an idle leader never delays the others. Used by one thread at a time.
 */
final class ScanFetcher {
    /** The key of the request for moved partitions, among broker ids. */
    private static final int MOVED = Integer.MIN_VALUE;

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(ScanSource.RETRY_MS);

    /** @param update applies the response to the lanes; the thread that receives it does not own them */
    private record InFlight(Collection<? extends ScanLane> lanes, CompletableFuture<Runnable> update) {}

    private final ScanSource source;
    private final ScanProgress progress;
    private final RecordDecoder decoder;
    private final Map<Integer, InFlight> inFlight = new HashMap<>();
    private final Map<Integer, Long> movedDigests = new HashMap<>();
    private final Map<ScanLane, Long> retryAtNs = new HashMap<>();
    private final Set<ScanLane> corrupt = new HashSet<>();
    private long receivedBytes;
    private int rounds;

    ScanFetcher(ScanSource source, ScanProgress progress, RecordDecoder decoder) {
        this.source = source;
        this.progress = progress;
        this.decoder = decoder;
    }

    long receivedBytes() {
        return receivedBytes;
    }

    /**
     * Requests batches. Completes on an HTTP thread after the first response or a backoff.
     *
     * @param wanted selects among the empty lanes
     * @param laneBytes the size to request for each lane
     * @param beforeWaiting see {@link RecordDecoder#prepare}
     */
    CompletableFuture<?> fetch(Predicate<ScanLane> wanted, int laneBytes, int maxWaitMs, LongConsumer beforeWaiting) {
        long nowNs = source.client().runtime().nowNs();
        retryAtNs.values().removeIf(atNs -> atNs - nowNs <= 0);
        Set<ScanLane> busy = new HashSet<>(retryAtNs.keySet());
        inFlight.values().forEach(request -> busy.addAll(request.lanes()));
        Predicate<ScanLane> due = wanted.and(lane -> lane.isEmpty() && !busy.contains(lane));
        int waitMs = retryAtNs.isEmpty() ? maxWaitMs : Math.min(maxWaitMs, ScanSource.RETRY_MS);

        source.byLeader(
                        progress.shards().stream().filter(due),
                        lane -> lane.requestPosition().shard())
                .forEach((leader, lanes) ->
                        inFlight.computeIfAbsent(leader, free -> scan(leader, lanes, laneBytes, waitMs)));
        Map<Integer, PartitionLane> moved = new TreeMap<>(progress.moved());
        moved.values().removeIf(due.negate());
        if (!moved.isEmpty()) {
            inFlight.computeIfAbsent(MOVED, free -> fetchMoved(moved, laneBytes, waitMs));
        }

        List<CompletableFuture<?>> events = new ArrayList<>();
        inFlight.values().forEach(request -> events.add(request.update()));
        if (events.isEmpty() || !retryAtNs.isEmpty()) {
            events.add(source.client().pause(ScanSource.RETRY_MS));
        }
        return CompletableFuture.anyOf(events.toArray(CompletableFuture<?>[]::new))
                .handleAsync(
                        (first, failure) -> applyResponses(), source.client().executor())
                .thenCompose(received -> decoder.prepare(
                        received,
                        received.stream().collect(Collectors.toMap(Fetched::partition, batch -> 0L, Math::min)),
                        beforeWaiting));
    }

    private InFlight scan(int leader, List<ShardLane> due, int laneBytes, int waitMs) {
        List<ShardLane> lanes = new ArrayList<>(due);
        Collections.rotate(lanes, rounds++); // otherwise the first shards could starve the others
        List<ShardPosition> positions =
                lanes.stream().map(ShardLane::requestPosition).toList();
        return new InFlight(
                lanes,
                source.scan(leader, positions, movedDigests.getOrDefault(leader, 0L), laneBytes * lanes.size(), waitMs)
                        .thenApply(result -> () -> onScanned(leader, lanes, result)));
    }

    private void onScanned(int leader, List<ShardLane> lanes, ScanFetchResponse.Result result) {
        movedDigests.put(leader, result.movedDigest());
        result.moved().stream().forEach(progress::onMoved);
        if (result.overtaken()) {
            progress.warn(ScanWarning.RECORDS_DELETED);
        }
        if (result.lost()) {
            progress.warn(ScanWarning.RECORDS_LOST);
        }
        for (int i = 0; i < lanes.size(); i++) {
            ScanFetchResponse.Shard shard = result.shards().get(i);
            if (shard.error() == Errors.NONE) {
                receivedBytes += shard.batches().sizeInBytes();
                lanes.get(i).onResponse(shard).ifPresent(progress::warn);
            } else {
                onError(lanes.get(i), shard.error(), "a batch is corrupt on disk; braid health names the offsets");
            }
        }
    }

    private InFlight fetchMoved(Map<Integer, PartitionLane> lanes, int laneBytes, int waitMs) {
        Map<Integer, Long> offsets = new TreeMap<>();
        lanes.forEach((partition, lane) -> offsets.put(partition, lane.offset()));
        RecordSource partitions = source.partitions();
        int maxBytes = laneBytes * lanes.size();
        CompletableFuture<List<Fetched>> response = partitions
                .fetch(offsets, maxBytes, waitMs)
                .thenCompose(all -> all.stream().anyMatch(fetched -> fetched.error() == Errors.OFFSET_OUT_OF_RANGE)
                        ? partitions.clamp(offsets).thenCompose(clamped -> partitions.fetch(offsets, maxBytes, 0))
                        : CompletableFuture.completedFuture(all));
        return new InFlight(
                lanes.values(),
                response.thenApply(all -> () -> all.forEach(fetched ->
                        onFetched(lanes.get(fetched.partition()), offsets.get(fetched.partition()), fetched))));
    }

    private void onFetched(PartitionLane lane, long from, Fetched fetched) {
        if (fetched.error() == Errors.NONE) {
            if (from < lane.offset()) {
                progress.warn(ScanWarning.LOG_TRUNCATED);
            } else if (from > lane.offset() && lane.offset() > 0) {
                progress.warn(ScanWarning.RECORDS_DELETED);
            }
            fetched.lossIn(from, Long.MAX_VALUE).ifPresent(loss -> progress.warn(ScanWarning.RECORDS_LOST));
            receivedBytes += fetched.sizeBytes();
            lane.onResponse(from, fetched);
        } else if (fetched.error() != Errors.OFFSET_OUT_OF_RANGE) {
            onError(
                    lane,
                    fetched.error(),
                    "partition " + fetched.partition() + ": "
                            + fetched.corruption().orElse("corrupt on disk"));
        }
    }

    /** Applies the responses that have arrived, and returns their batches. */
    private List<Fetched> applyResponses() {
        List<Fetched> received = new ArrayList<>();
        for (Iterator<InFlight> requests = inFlight.values().iterator(); requests.hasNext(); ) {
            InFlight request = requests.next();
            if (!request.update().isDone()) {
                continue;
            }
            requests.remove();
            try {
                request.update().join().run();
            } catch (CompletionException e) {
                request.lanes().forEach(lane -> onFailure(lane, e));
            }
            for (ScanLane lane : request.lanes()) {
                lane.buffered().forEach(received::add);
                lane.obstacle()
                        .ifPresent(reason ->
                                retryAtNs.put(lane, source.client().runtime().nowNs() + RETRY_NS));
            }
        }
        return received;
    }

    /** Fails the read at corruption that no replica can repair, after the records that were received before it. */
    private void onError(ScanLane lane, Errors error, String corruption) {
        if (error == Errors.CORRUPT_MESSAGE && (receivedBytes == 0 || !corrupt.add(lane))) {
            throw HttpError.of(error, "cannot read topic " + source.topic().name() + ": " + corruption);
        }
        onFailure(lane, source.failure(error));
    }

    private static void onFailure(ScanLane lane, RuntimeException failure) {
        if (!ScanSource.isRetriable(failure)) {
            throw failure;
        }
        lane.setObstacle(Optional.of(ScanWarning.UNAVAILABLE));
    }
}
