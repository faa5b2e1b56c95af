package io.braid.broker.handler;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Message;

/**
 * Collects the rows of a response from coordinators, and charges each to a {@link ResponseMemory}. A row is the
 * response entry for one group or transactional id. Stateless.
 */
public final class ChargedRows {
    private ChargedRows() {}

    /**
     * Requests a row for each item, charges it on arrival, and returns the rows in the order of the items. Items with
     * the same key are requested sequentially, so a request that names a large group many times holds at most one
     * uncharged copy.
     *
     * @param row requests one row; must convert its own failures into error rows
     */
    public static <Q, R extends Message> CompletableFuture<List<R>> collect(
            Collection<Q> items,
            Function<Q, String> key,
            Function<Q, CompletableFuture<R>> row,
            ResponseMemory memory,
            short version) {
        List<CompletableFuture<R>> rows = new ArrayList<>(items.size());
        Map<String, CompletableFuture<R>> latest = new HashMap<>();
        for (Q item : items) {
            CompletableFuture<R> before = latest.get(key.apply(item));
            CompletableFuture<R> built = before == null ? row.apply(item) : before.thenCompose(done -> row.apply(item));
            CompletableFuture<R> charged = built.thenApply(one -> memory.charge(one, version));
            latest.put(key.apply(item), charged);
            rows.add(charged);
        }
        // The last row of a key completes after the earlier ones, and fails if any of them failed.
        return CompletableFuture.allOf(latest.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> rows.stream().map(CompletableFuture::join).toList());
    }
}
