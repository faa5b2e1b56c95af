package io.braid.broker.http.record.write;

import io.braid.broker.handler.Futures;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.writer.Append;
import io.braid.broker.writer.CommandSearch;
import io.braid.image.TopicImage;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.stream.NamedProducer;
import io.braid.protocol.stream.StreamChange;
import io.braid.protocol.stream.StreamStatus;
import io.braid.protocol.stream.StreamStatus.Outcome;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Finds the records that an earlier attempt of a named producer's request has stored. Each partition recognizes only its own
 * duplicates, so this class also queries the partitions that earlier placements would have chosen. Immutable.
 */
final class EarlierAttempt {
    static final int MAX_QUERIES = 2 * RecordParser.MAX_RECORDS;

    private final RecordWriting.Origin origin;
    private final NamedProducer producer;
    private final TopicImage topic;

    /** Starts with the current layout. The others differ from it. */
    private final List<Layout> layouts = new ArrayList<>();

    /** The partition of each record while the topic had a number of partitions. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Layout(int partitionCount, int[] partitions) {
        IntStream stream() {
            return Arrays.stream(partitions);
        }
    }

    /** The partition that the attempt has chosen for each record, and the partitions that have stored their records. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Found(int[] partitions, Set<Integer> stored) {
        boolean isStored(int record) {
            return stored.contains(partitions[record]);
        }
    }

    EarlierAttempt(RecordWriting.Origin origin, TopicImage topic, List<NewRecord> records) {
        this.origin = origin;
        this.producer = origin.producer().orElseThrow();
        this.topic = topic;
        for (KeyPlacement placement : CommandSearch.placements(topic)) {
            int count = placement.partitionCount();
            int withoutKey = Math.floorMod(producer.id(), count);
            Layout layout = new Layout(
                    count,
                    records.stream()
                            .mapToInt(record -> record.partitionIn(placement, withoutKey))
                            .toArray());
            if (layouts.isEmpty()
                    || (layout.stream().allMatch(partition -> partition < count)
                            && !Arrays.equals(layout.partitions, layouts.get(0).partitions))) {
                layouts.add(layout);
            }
        }
    }

    /** Returns whether the partitions of a retry might not recognize it. */
    boolean mayBeElsewhere() {
        return layouts.size() > 1;
    }

    /** Completes with empty if no record is stored. Fails with an {@link HttpError} if the partitions cannot determine that. */
    CompletableFuture<Optional<Found>> find() {
        List<Integer> partitions = layouts.stream()
                .flatMapToInt(Layout::stream)
                .distinct()
                .limit(MAX_QUERIES + 1)
                .boxed()
                .toList();
        if (partitions.size() > MAX_QUERIES) {
            throw HttpError.of(
                    Errors.RECORD_LIST_TOO_LARGE,
                    "an earlier attempt could have stored these records in more than " + MAX_QUERIES
                            + " partitions; send fewer in one request");
        }
        return Futures.all(partitions.stream().map(this::query).toList())
                .thenApplyAsync(
                        statuses -> {
                            Map<Integer, StreamStatus> byPartition = new TreeMap<>();
                            statuses.forEach(status -> byPartition.put(partitions.get(byPartition.size()), status));
                            return decide(byPartition);
                        },
                        origin.client().executor());
    }

    private CompletableFuture<StreamStatus> query(int partition) {
        Append query = Append.of(
                        topic,
                        partition,
                        List.of(new SimpleRecord(origin.client().runtime().wallMs(), new byte[0])))
                .with(StreamChange.of(producer, null, false).with(StreamChange.NO_MESSAGES));
        return origin.writer()
                .append(origin.client().sender(), query)
                .thenApply(response -> response.stream().orElseThrow(() -> {
                    Errors error = response.error();
                    return HttpError.of(
                            error,
                            "partition " + partition + " of " + topic.name() + " may have stored an earlier attempt: "
                                    + Objects.requireNonNullElse(response.message(), error.message()));
                }));
    }

    private Optional<Found> decide(Map<Integer, StreamStatus> statuses) {
        for (StreamStatus status : statuses.values()) {
            if (knowsProducer(status) && order(status) > 0) {
                throw rejection(
                        status,
                        status.producerEpoch() > producer.epoch() ? Outcome.STALE_EPOCH : Outcome.STALE_SEQUENCE);
            }
        }
        Set<Integer> stored = statuses.keySet().stream()
                .filter(partition -> order(statuses.get(partition)) == 0)
                .collect(Collectors.toSet());
        if (stored.isEmpty()) {
            layouts.forEach(layout -> checkNotForgotten(layout, statuses));
            return Optional.empty();
        }
        List<Found> candidates = layouts.stream()
                .filter(layout ->
                        layout.stream().filter(stored::contains).distinct().count() == stored.size())
                .map(layout -> new Found(layout.partitions, stored))
                .toList();
        if (candidates.isEmpty() || !candidates.stream().allMatch(other -> agree(candidates.get(0), other))) {
            throw new HttpError(
                    HttpResponseStatus.CONFLICT,
                    "PARTITIONS_CHANGED",
                    "an earlier attempt has stored some or all of these records, but the partitions of " + topic.name()
                            + " may have changed since; read the topic, and send any missing records with the next Producer-Seq");
        }
        return Optional.of(candidates.get(0));
    }

    /** A layout cannot have this request if the producer has already written to a partition that was added later. */
    private void checkNotForgotten(Layout layout, Map<Integer, StreamStatus> statuses) {
        int firstAdded = layout.partitionCount < topic.partitionCount() ? layout.partitionCount : 0;
        if (statuses.entrySet().stream()
                .noneMatch(one -> one.getKey() >= firstAdded && knowsProducer(one.getValue()))) {
            for (int partition : layout.partitions) {
                StreamStatus status = statuses.get(partition);
                if (!knowsProducer(status) && status.producerEpoch() >= producer.epoch()) {
                    throw rejection(status, Outcome.UNKNOWN_PRODUCER);
                }
            }
        }
    }

    private static boolean agree(Found one, Found other) {
        return IntStream.range(0, one.partitions.length)
                .allMatch(record -> one.isStored(record) == other.isStored(record));
    }

    private static boolean knowsProducer(StreamStatus status) {
        return status.producerSequence() >= 0;
    }

    /** Compares the producer's last write to a partition with this request. */
    private int order(StreamStatus status) {
        return status.producerEpoch() == producer.epoch()
                ? Long.compare(status.producerSequence(), producer.sequence())
                : Long.compare(status.producerEpoch(), producer.epoch());
    }

    private HttpError rejection(StreamStatus status, Outcome outcome) {
        return RecordWriting.errorOf(topic, status.with(outcome)).orElseThrow();
    }
}
