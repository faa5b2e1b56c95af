package io.braid.broker.http.record.read;

import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.protocol.limit.ConcurrencyLimiter;
import java.util.concurrent.CompletableFuture;

/** Reads one page of records through the key index, within the limits of {@link RecordReading}. Used by one thread at a time. */
final class KeyFilterReading {
    private final Call call;
    private final KeyFilterScan scan;
    private final RecordQuery query;
    private final RecordPage page;
    private final long startNs;

    KeyFilterReading(Call call, KeyFilterScan scan, RecordQuery query) {
        this.call = call;
        this.scan = scan;
        this.query = query;
        this.page = new RecordPage(query, call.memory());
        this.startNs = call.client().runtime().nowNs();
    }

    /** @param readings limits the reads that are not small */
    CompletableFuture<Response> read(ConcurrencyLimiter readings) {
        return step(KeySource.SMALL_BYTES).thenCompose(first -> finish(readings));
    }

    private CompletableFuture<Response> finish(ConcurrencyLimiter readings) {
        return isComplete()
                ? respond()
                : readings.submit(call.holder(), this::readRest).thenCompose(done -> respond());
    }

    private CompletableFuture<Void> readRest() {
        return step(RecordReading.LARGEST_BYTES)
                .thenCompose(done -> isComplete() ? CompletableFuture.completedFuture(null) : readRest())
                .exceptionally(failure -> {
                    KeySource.requireOverQuota(failure);
                    return null;
                });
    }

    private CompletableFuture<Void> step(int maxBytes) {
        return scan.step((int) Math.min(maxBytes, query.maxBytes() - scan.scannedBytes()), page::add);
    }

    private boolean isComplete() {
        return scan.isDone()
                || page.isFull()
                || scan.scannedBytes() >= query.maxBytes()
                || call.client().runtime().nowNs() - startNs > RecordReading.MAX_NS;
    }

    private CompletableFuture<Response> respond() {
        return page.toTaggedResponse(scan.positions(), scan.cursor(), scan.coverage(), -1);
    }
}
