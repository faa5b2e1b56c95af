package io.braid.broker.writer;

import io.braid.protocol.keys.KeyCondition;
import io.braid.protocol.keys.KeyPage;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.keys.KeyResult;
import io.braid.protocol.keys.KeyVersion;
import io.braid.protocol.text.KeyText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/** Checks the conditions of keys by reading them, one after another. Owned by the sender's loop. */
record KeyValidation(List<KeyWrite> request, Function<KeyQuery, CompletableFuture<KeyResult>> reader) {
    /** Completes with the {@linkplain KeysAppended#conflicts conflicts} of the selected keys. Fails if one is in an open transaction. */
    CompletableFuture<Map<Integer, Optional<KeyVersion>>> check(Predicate<KeyWrite> selected) {
        Map<Integer, Optional<KeyVersion>> conflicts = new TreeMap<>();
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (int i = 0; i < request.size(); i++) {
            int index = i;
            KeyWrite key = request.get(i);
            if (selected.test(key)) {
                done = done.thenCompose(earlier ->
                                reader.apply(KeyQuery.latest(key.topic().name(), List.of(key.key()))))
                        .thenAccept(result -> {
                            if (!holds(key, result.page())) {
                                conflicts.put(index, result.page().version());
                            }
                        });
            }
        }
        return done.thenApply(all -> conflicts);
    }

    private static boolean holds(KeyWrite key, KeyPage latest) {
        boolean exists = !latest.records().isEmpty();
        if (latest.pending() || latest.version().isEmpty() || (!exists && latest.more())) {
            throw KeyCondition.UNDECIDED.exception("the key " + KeyText.quote(key.key()) + " of topic "
                    + key.topic().name() + " has a record in an open transaction; retry");
        }
        return key.ifExists()
                .map(wanted -> wanted == exists)
                .orElseGet(() -> key.ifVersion().equals(latest.version()));
    }
}
