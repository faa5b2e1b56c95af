package io.braid.log.remote;

import io.braid.log.store.StoreException;
import java.util.HashMap;
import java.util.Map;

/** Remembers the errors in the store's settings that a node has logged, because all its shards get the same. Thread-safe. */
public final class SettingsErrors {
    private static final long REPEAT_MS = 3600_000;

    private final Map<String, Long> loggedMs = new HashMap<>();

    /** Returns false if the failure is an error in the settings that the node has logged within the last hour. */
    public synchronized boolean shouldLog(Throwable failure, long nowMs) {
        loggedMs.values().removeIf(atMs -> nowMs - atMs >= REPEAT_MS);
        return !(failure instanceof StoreException store && store.kind() == StoreException.Kind.MISCONFIGURED)
                || loggedMs.putIfAbsent(failure.getMessage(), nowMs) == null;
    }
}
