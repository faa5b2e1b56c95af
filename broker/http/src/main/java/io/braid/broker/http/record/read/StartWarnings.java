package io.braid.broker.http.record.read;

import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.reader.FetchedRecordScan;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.scan.RangeSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Finds the missing records that a read cannot notice, because they precede its first offset. Immutable. */
public record StartWarnings(Call call, Cluster cluster, RecordSource source, RecordQuery query) {
    private static final int LOOKUP_PARTITIONS = HttpLimits.MAX_RESET_PARTITIONS;

    /** Returns the query with a warning for its first page or event, if it needs one. */
    public CompletableFuture<RecordQuery> run() {
        RecordQuery.Start start = query.start();
        if (start.origin() == RecordQuery.Origin.HISTORY && cluster.hasKeyIndex(source.topic())) {
            return warnIf(isKeyErased(), ScanWarning.KEY_ERASED);
        }
        if (start.origin() == RecordQuery.Origin.BEGINNING && query.scans()) {
            return warnIf(hasDeletedRecords(selected()), ScanWarning.RECORDS_DELETED);
        }
        // A wider scan reads its shards from their starts, and thus passes any loss.
        if (start.kind() == RecordQuery.StartKind.TIME && selected().size() <= LOOKUP_PARTITIONS) {
            return warnIf(startsAfterLoss(selected().stream().boxed().toList()), ScanWarning.RECORDS_LOST);
        }
        return CompletableFuture.completedFuture(query);
    }

    private CompletableFuture<RecordQuery> warnIf(CompletableFuture<Boolean> condition, ScanWarning warning) {
        return condition.thenApplyAsync(
                holds -> holds ? query.withStartWarning(warning) : query,
                call.client().executor());
    }

    private RangeSet selected() {
        return query.selection().intersect(RangeSet.range(0, source.topic().partitionCount()));
    }

    private CompletableFuture<Boolean> isKeyErased() {
        byte[] key = query.filter().exactKey().orElseThrow();
        return new KeySource(call)
                .read(KeyQuery.history(source.topic().name(), key, 1)
                        .from(query.start().cursor())
                        .withLimits(1, KeySource.SMALL_BYTES))
                .thenApply(result -> result.page().erased());
    }

    private CompletableFuture<Boolean> hasDeletedRecords(RangeSet partitions) {
        if (partitions.isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        RangeSet some = partitions.lowest(LOOKUP_PARTITIONS);
        return source.offsets(some.stream().boxed().toList(), RecordSource.EARLIEST)
                .thenCompose(starts -> starts.values().stream().anyMatch(offset -> offset > 0)
                        ? CompletableFuture.completedFuture(true)
                        : hasDeletedRecords(partitions.minus(some)));
    }

    /** Given-up records have no timestamps, so they precede a time only if a later record does. */
    private CompletableFuture<Boolean> startsAfterLoss(List<Integer> partitions) {
        return source.lastGivenUp(partitions).thenCompose(marks -> {
            CompletableFuture<Boolean> lost = CompletableFuture.completedFuture(false);
            for (Map.Entry<Integer, Long> mark : marks.entrySet()) {
                lost = lost.thenCompose(found -> found
                        ? CompletableFuture.completedFuture(true)
                        : lacksOlderRecordAfter(mark.getKey(), mark.getValue()));
            }
            return lost;
        });
    }

    private CompletableFuture<Boolean> lacksOlderRecordAfter(int partition, long offset) {
        return source.peek(partition, offset + 1).thenApply(fetched -> {
            long[] timestampMs = {Long.MAX_VALUE};
            FetchedRecordScan.forEach(
                    fetched,
                    offset + 1,
                    record -> {
                        timestampMs[0] = record.timestamp();
                        return false;
                    },
                    (first, maxTimestampMs, size) -> timestampMs[0] = maxTimestampMs);
            return timestampMs[0] >= query.start().number();
        });
    }
}
