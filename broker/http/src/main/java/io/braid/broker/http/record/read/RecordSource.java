package io.braid.broker.http.record.read;

import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.operations.PartitionOperations;
import io.braid.broker.reader.Fetched;
import io.braid.image.TopicImage;
import io.braid.protocol.CopiedEndQuery;
import io.braid.protocol.ViewQuery;
import io.braid.protocol.fetch.GivenUpTag;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.Errors;

/** Queries the leaders of a topic's partitions as a {@code read_committed} consumer. Thread-safe. */
public record RecordSource(Client client, TopicImage topic) {
    public static final long LATEST = -1;
    public static final long EARLIEST = -2;

    private static final int NO_SESSION_EPOCH = -1;
    private static final int MIN_PARTITION_BYTES = 16 << 10;
    private static final int PEEK_BYTES = 4 << 10;

    /** A leader expects a repeated request if retention deletes a segment during a read. */
    private static final long FIRST_PAUSE_MS = 20;

    private static final long LAST_PAUSE_MS = 320;

    public static final int MAX_QUOTA_WAIT_MS = 5_000;

    /**
     * Looks up an offset in each partition. The offset is -1 if no record matches.
     *
     * @param timestamp {@link #LATEST}, {@link #EARLIEST}, or the timestamp to search for
     */
    public CompletableFuture<Map<Integer, Long>> offsets(Collection<Integer> partitions, long timestamp) {
        return listOffsets(
                partitions,
                partition -> partition.setTimestamp(timestamp),
                response -> OptionalLong.of(response.offset()));
    }

    /**
     * Raises last stable offsets to those of a reader's positions that the logs have. A key's history passes the open
     * transactions of other keys, so a lower start would repeat its records.
     */
    CompletableFuture<Map<Integer, Long>> extendTo(Map<Integer, Long> positions, Map<Integer, Long> stable) {
        List<Integer> ahead = stable.keySet().stream()
                .filter(partition -> positions.getOrDefault(partition, 0L) > stable.get(partition))
                .toList();
        if (ahead.isEmpty()) {
            return CompletableFuture.completedFuture(stable);
        }
        return highWatermarks(ahead).thenApply(ends -> {
            ends.entrySet().stream()
                    .filter(end -> positions.get(end.getKey()) <= end.getValue())
                    .forEach(end -> stable.put(end.getKey(), positions.get(end.getKey())));
            return stable;
        });
    }

    CompletableFuture<Map<Integer, Long>> highWatermarks(Collection<Integer> partitions) {
        return listOffsets(
                partitions,
                IsolationLevel.READ_UNCOMMITTED,
                partition -> partition.setTimestamp(LATEST),
                response -> OptionalLong.of(response.offset()));
    }

    /** Returns the offset of the first record at or after a time in each partition, or its end if there is none. */
    CompletableFuture<Map<Integer, Long>> offsetsAt(long timeMs, Map<Integer, Long> ends) {
        return offsets(ends.keySet(), timeMs).thenApply(found -> {
            found.values().removeIf(offset -> offset < 0);
            ends.forEach(found::putIfAbsent);
            return found;
        });
    }

    /** Throws the error of a partition, if it has one. */
    static void check(TopicImage topic, int partition, Errors error) {
        check(topic, partition, error, error.message());
    }

    public static void check(TopicImage topic, Fetched fetched) {
        check(
                topic,
                fetched.partition(),
                fetched.error(),
                fetched.corruption().orElse(fetched.error().message()));
    }

    private static void check(TopicImage topic, int partition, Errors error, String reason) {
        if (error != Errors.NONE) {
            throw HttpError.of(error, "cannot read partition " + partition + " of " + topic.name() + ": " + reason);
        }
    }

    /** Clamps positions to the available range, in place, after retention or truncation has removed records. */
    public CompletableFuture<Void> clamp(Map<Integer, Long> positions) {
        return offsets(positions.keySet(), EARLIEST)
                .thenCompose(starts -> offsets(positions.keySet(), LATEST)
                        .thenAccept(ends -> positions.replaceAll((partition, offset) ->
                                Math.min(Math.max(offset, starts.get(partition)), ends.get(partition)))));
    }

    /** Returns the offset up to which each partition has the records of its link's source, or 0 if its leader is too old. */
    public CompletableFuture<Map<Integer, Long>> copiedEnds(Collection<Integer> partitions) {
        return listOffsets(
                partitions,
                partition -> CopiedEndQuery.addTo(partition.setTimestamp(LATEST)),
                response -> OptionalLong.of(CopiedEndQuery.isIn(response) ? response.offset() : 0));
    }

    /** Returns the last offset that a forced election has given up, for each partition that has one. */
    CompletableFuture<Map<Integer, Long>> lastGivenUp(Collection<Integer> partitions) {
        return listOffsets(
                partitions,
                partition -> GivenUpTag.add(partition.setTimestamp(EARLIEST), 0),
                response ->
                        GivenUpTag.in(response) < 0 ? OptionalLong.empty() : OptionalLong.of(GivenUpTag.in(response)));
    }

    /** Counts the records in each partition of a view. Omits partitions whose leader is too old to support this. */
    public CompletableFuture<Map<Integer, Long>> viewRecords(Collection<Integer> partitions) {
        return listOffsets(
                partitions,
                partition -> ViewQuery.count(0).addTo(partition.setTimestamp(LATEST)),
                ViewQuery::recordsIn);
    }

    /** Returns the offset that is {@code records} records before the end of each partition of a view. */
    CompletableFuture<Map<Integer, Long>> viewTails(Map<Integer, Long> ends, long records) {
        return listOffsets(
                ends.keySet(),
                partition -> ViewQuery.shift(ends.get(partition.partitionIndex()), -records)
                        .addTo(partition.setTimestamp(LATEST)),
                response -> OptionalLong.of(
                        ViewQuery.recordsIn(response).isPresent() ? response.offset() : response.offset() - records));
    }

    private CompletableFuture<Map<Integer, Long>> listOffsets(
            Collection<Integer> partitions,
            Consumer<ListOffsetsPartition> query,
            Function<ListOffsetsPartitionResponse, OptionalLong> result) {
        return listOffsets(partitions, IsolationLevel.READ_COMMITTED, query, result);
    }

    private CompletableFuture<Map<Integer, Long>> listOffsets(
            Collection<Integer> partitions,
            IsolationLevel isolation,
            Consumer<ListOffsetsPartition> query,
            Function<ListOffsetsPartitionResponse, OptionalLong> result) {
        List<TopicPartition> names = partitions.stream()
                .map(number -> new TopicPartition(topic.name(), number))
                .toList();
        return repeat(
                        () -> new PartitionOperations(client)
                                .offsets(names, isolation, (name, data) -> query.accept(data)),
                        found -> found.values().stream()
                                .anyMatch(one -> one.errorCode() == Errors.OFFSET_NOT_AVAILABLE.code()),
                        FIRST_PAUSE_MS)
                .thenApply(found -> {
                    Map<Integer, Long> offsets = new TreeMap<>();
                    found.values().forEach(partition -> {
                        check(topic, partition.partitionIndex(), Errors.forCode(partition.errorCode()));
                        result.apply(partition).ifPresent(value -> offsets.put(partition.partitionIndex(), value));
                    });
                    return offsets;
                });
    }

    /**
     * Fetches the batches at or after the positions. If {@code maxWaitMs} is 0 and the client is throttled, retries for
     * up to {@link #MAX_QUOTA_WAIT_MS} and then fails with THROTTLING_QUOTA_EXCEEDED.
     *
     * @param maxWaitMs the maximum time to wait for the first batch
     */
    public CompletableFuture<List<Fetched>> fetch(Map<Integer, Long> positions, int maxBytes, int maxWaitMs) {
        if (maxWaitMs > 0) {
            return fetchOnce(positions, maxBytes, maxWaitMs);
        }
        return repeat(
                () -> fetchWithinQuota(positions, maxBytes, 0),
                fetched -> isWithheld(fetched, positions)
                        || fetched.stream().anyMatch(one -> one.error() == Errors.OFFSET_NOT_AVAILABLE),
                FIRST_PAUSE_MS);
    }

    /** Returns the first response that is not transient, or else the last. The pause doubles after each attempt. */
    private <T> CompletableFuture<T> repeat(
            Supplier<CompletableFuture<T>> request, Predicate<T> isTransient, long pauseMs) {
        return request.get()
                .thenCompose(response -> pauseMs <= LAST_PAUSE_MS && isTransient.test(response)
                        ? client.pause(pauseMs).thenCompose(waited -> repeat(request, isTransient, 2 * pauseMs))
                        : CompletableFuture.completedFuture(response));
    }

    private CompletableFuture<List<Fetched>> fetchWithinQuota(
            Map<Integer, Long> positions, int maxBytes, int waitedMs) {
        return fetchOnce(positions, maxBytes, 0).thenCompose(fetched -> {
            int pauseMs = isWithheld(fetched, positions) ? client.takeThrottleMs() : 0;
            if (pauseMs == 0) {
                return CompletableFuture.completedFuture(fetched);
            }
            if (waitedMs + pauseMs > MAX_QUOTA_WAIT_MS) {
                throw overQuota();
            }
            return client.pause(pauseMs)
                    .thenCompose(waited -> fetchWithinQuota(positions, maxBytes, waitedMs + pauseMs));
        });
    }

    public static HttpError overQuota() {
        return HttpError.overQuota("you have exceeded your consumer_byte_rate quota; retry later", 1);
    }

    /** Returns whether the response has neither records nor errors, although a partition has records to read. */
    static boolean isWithheld(List<Fetched> fetched, Map<Integer, Long> positions) {
        return fetched.stream()
                        .allMatch(one -> one.error() == Errors.NONE
                                && !one.batches().hasRemaining()
                                && one.large().isEmpty())
                && fetched.stream()
                        .anyMatch(one -> positions.getOrDefault(one.partition(), Long.MAX_VALUE) < one.end());
    }

    /** Fetches once without waiting. Continues on the event loop only if the records are cheap to decode. */
    <T> CompletableFuture<T> fetchOnLoop(Map<Integer, Long> positions, int maxBytes, Function<List<Fetched>, T> then) {
        return client.fetch(request(positions, maxBytes, 0))
                .thenCompose(response -> Fetched.isCheap(response)
                        ? CompletableFuture.completedFuture(then.apply(copy(response)))
                        : CompletableFuture.supplyAsync(() -> then.apply(copy(response)), client.executor()));
    }

    private CompletableFuture<List<Fetched>> fetchOnce(Map<Integer, Long> positions, int maxBytes, int maxWaitMs) {
        FetchRequestData request = request(positions, maxBytes, maxWaitMs);
        return client.onLoop(() -> client.fetch(request)).thenApplyAsync(RecordSource::copy, client.executor());
    }

    private FetchRequestData request(Map<Integer, Long> positions, int maxBytes, int maxWaitMs) {
        FetchTopic requested = new FetchTopic().setTopicId(topic.id());
        int share = Math.max(MIN_PARTITION_BYTES, maxBytes / positions.size());
        positions.forEach((partition, offset) -> requested
                .partitions()
                .add(new FetchPartition()
                        .setPartition(partition)
                        .setFetchOffset(offset)
                        .setPartitionMaxBytes(share)));
        return new FetchRequestData()
                .setMaxWaitMs(maxWaitMs)
                .setMinBytes(maxWaitMs == 0 ? 0 : 1)
                .setMaxBytes(maxBytes)
                .setIsolationLevel(IsolationLevel.READ_COMMITTED.id())
                .setSessionEpoch(NO_SESSION_EPOCH)
                .setTopics(List.of(requested));
    }

    private static List<Fetched> copy(FetchResponseData response) {
        List<Fetched> fetched = new ArrayList<>();
        response.responses().forEach(one -> one.partitions().forEach(partition -> fetched.add(Fetched.of(partition))));
        HttpError.check(response.errorCode(), "");
        return fetched;
    }

    /** Fetches the first batches at or after an offset, or at the log start if that is higher. Does not wait for a quota. */
    public CompletableFuture<Fetched> peek(int partition, long offset) {
        return fetchOnce(Map.of(partition, offset), PEEK_BYTES, 0)
                .thenCompose(fetched -> fetched.get(0).error() == Errors.OFFSET_OUT_OF_RANGE
                        ? offsets(List.of(partition), EARLIEST)
                                .thenCompose(starts -> fetchOnce(
                                        Map.of(partition, Math.max(offset, starts.get(partition))), PEEK_BYTES, 0))
                        : CompletableFuture.completedFuture(fetched))
                .thenApply(fetched -> fetched.get(0));
    }
}
