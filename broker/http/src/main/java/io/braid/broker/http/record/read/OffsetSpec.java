package io.braid.broker.http.record.read;

import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.Query;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Resolves {@code earliest}, {@code latest}, {@code time:...} or a number to offsets. Stateless. */
public final class OffsetSpec {
    private OffsetSpec() {}

    /**
     * Returns the offset in each partition, clamped to the available range.
     *
     * @param field the name of the parameter, for error messages
     */
    public static CompletableFuture<Map<Integer, Long>> resolve(
            RecordSource source, List<Integer> partitions, String field, String spec) {
        if (spec.equals("earliest")) {
            return source.offsets(partitions, RecordSource.EARLIEST);
        }
        return source.offsets(partitions, RecordSource.LATEST).thenCompose(ends -> {
            if (spec.equals("latest")) {
                return CompletableFuture.completedFuture(ends);
            }
            if (spec.startsWith("time:")) {
                long nowMs = source.client().runtime().wallMs();
                return source.offsetsAt(Query.searchTime(spec.substring("time:".length()), nowMs), ends);
            }
            if (!spec.matches("[0-9]{1,18}")) {
                throw HttpError.invalid(
                        "invalid " + field + "=" + spec + "; use earliest, latest, time:... or an offset");
            }
            return source.offsets(partitions, RecordSource.EARLIEST).thenApply(starts -> {
                Map<Integer, Long> offsets = new TreeMap<>();
                ends.forEach((partition, end) ->
                        offsets.put(partition, Math.min(end, Math.max(starts.get(partition), Long.parseLong(spec)))));
                return offsets;
            });
        });
    }
}
