package io.braid.client;

import io.braid.protocol.watch.MetadataWatchRequest;
import io.braid.protocol.watch.MetadataWatchResponse;
import io.braid.protocol.watch.MetadataWatchResponse.Coverage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Follows the topics that do not fit in the metadata watch, by requesting the changes under their longest common prefix.
 * Neither the request nor the broker's memory grows with their number. {@link RouteLookups} sends the requests one at a
 * time, which orders its routes with the changes. Owned by the event loop.
 */
final class PrefixWatch {
    private static final Duration INTERVAL = Duration.ofMillis(250);
    private static final Duration UNSUPPORTED_INTERVAL = Duration.ofSeconds(30);

    private final List<PrefixListener> listeners = new ArrayList<>();
    private Optional<String> prefix = Optional.empty();

    /** The metadata version up to which the changes under the prefix were reported. */
    private long version = Long.MAX_VALUE;

    private boolean supported = true;

    void addListener(PrefixListener listener) {
        listeners.add(listener);
    }

    /** Shortens the prefix, if necessary, so that it covers a topic whose route is known as of a version. */
    void cover(String topic, long knownVersion) {
        if (prefix.isPresent() && topic.startsWith(prefix.get())) {
            return;
        }
        int length = prefix.map(old -> Arrays.mismatch(old.toCharArray(), topic.toCharArray()))
                .orElse(topic.length());
        prefix = Optional.of(topic.substring(0, length));
        version = Math.min(version, knownVersion);
    }

    boolean isNeeded() {
        return prefix.isPresent() && listeners.stream().anyMatch(PrefixListener::hasTopics);
    }

    /** Returns the pause between a response and the next request. */
    Duration interval() {
        return supported ? INTERVAL : UNSUPPORTED_INTERVAL;
    }

    /** Returns a request for the changes, and for the routes of some covered topics. */
    MetadataWatchRequest request(List<String> added) {
        return new MetadataWatchRequest(version, 0, List.of(), added).withPrefix(prefix);
    }

    void onResponse(MetadataWatchRequest request, MetadataWatchResponse response) {
        if (request.prefix().equals(prefix)) { // Otherwise the response omits the topics that were covered meanwhile.
            version = Math.max(version, response.version());
        }
        supported = response.coverage() != Coverage.NONE;
        if (response.coverage() == Coverage.LOST) {
            listeners.forEach(listener -> listener.onChangesLost(response.version()));
        } else if (!response.changed().isEmpty()) {
            listeners.forEach(listener -> listener.onChanged(response.changed(), response.version()));
        }
    }
}
