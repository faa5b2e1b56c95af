package io.braid.broker.http.record;

import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.image.TopicImage;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.keys.KeyPosition;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.keys.KeyTrail;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Translates between the cursor of a key's history and the cursors and event ids of {@code /records}. Stateless. */
final class HistoryCursors {
    /** Matches the base64url of a {@link KeyPosition}, whose first byte is 1. */
    private static final Pattern CURSOR = Pattern.compile("A[Q-Za-f][A-Za-z0-9_-]{26,}");

    private HistoryCursors() {}

    /**
     * Returns the position in a history's cursor, or empty if the string has another form.
     *
     * @param key the only key that the request selects
     */
    static Optional<KeyPosition> parse(String text, Optional<byte[]> key) {
        if (!CURSOR.matcher(text).matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(KeyPosition.parse(
                    text,
                    key.orElseThrow(() -> HttpError.invalid("the cursor " + text
                            + " belongs to the history of one key; select that key with key=KEY&exactKey=true"))));
        } catch (IllegalArgumentException e) {
            throw HttpError.invalid(
                    "invalid cursor " + text + "; pass the cursor of an earlier response for the same key");
        }
    }

    /**
     * Marks a query that starts at a history's cursor if the history would report an erasure there. Offsets alone cannot reveal that.
     *
     * @param last the event id with which the query was parsed
     */
    static CompletableFuture<RecordQuery> checkErasure(
            Call call, Cluster cluster, TopicImage topic, RecordQuery query, Optional<String> last) {
        if (query.start().origin() != RecordQuery.Origin.HISTORY || !cluster.hasKeyIndex(topic)) {
            return CompletableFuture.completedFuture(query);
        }
        byte[] key = query.filter().exactKey().orElseThrow();
        KeyPosition cursor = KeyPosition.parse(last.orElseGet(() -> call.query().text("from", "")), key);
        return new KeySource(call)
                .read(KeyQuery.history(topic.name(), key, 1).from(cursor).withLimits(1, KeySource.SMALL_BYTES))
                .thenApplyAsync(
                        result -> query.withKeyErased(result.page().erased()),
                        call.client().executor());
    }

    /** Returns the topic id and the epochs of a position, as they end an event id. */
    static String suffix(KeyPosition position) {
        StringJoiner text = new StringJoiner(",", "@" + position.topicId() + "~", "");
        position.epochs().forEach((partition, epoch) -> text.add(partition + ":" + epoch));
        return text.toString();
    }

    /** Adds offset 0 for each omitted partition whose deleted records a history would report. */
    static Map<Integer, Long> withWatched(Map<Integer, Long> offsets, KeyPlacement placement, byte[] key) {
        if (placement.isHomeComplete()) {
            return Map.of(placement.home(key), offsets.getOrDefault(placement.home(key), 0L));
        }
        List<Integer> watched = placement.partitionCount() > KeyPosition.NARROW_PARTITIONS
                ? placement.likelyPartitions(key)
                : IntStream.range(0, placement.partitionCount()).boxed().toList();
        Map<Integer, Long> all = new TreeMap<>(offsets);
        watched.forEach(partition -> all.putIfAbsent(partition, 0L));
        return all;
    }

    /**
     * Returns the position in a key's history for an event id or a page's cursor. These do not say whether the reader has
     * seen the key, so the position assumes that it has. Otherwise, an erasure would go unreported.
     *
     * @return empty if the string has no offsets
     */
    static Optional<KeyPosition> ofId(String id, TopicImage topic, byte[] key) {
        String text = TopicTag.strip(id);
        String offsets =
                text.startsWith(RecordQuery.KEY_CURSOR) ? text.substring(RecordQuery.KEY_CURSOR.length()) : text;
        if (!Positions.isPositions(offsets) && !text.equals(RecordQuery.KEY_CURSOR)) {
            return Optional.empty();
        }
        TopicTag tag = new TopicTag(topic.id().toString(), Optional.empty(), false);
        if (tag.isStale(id)) {
            throw TopicTag.recreated(topic.name());
        }
        KeyPlacement placement = topic.keyPlacement();
        Map<Integer, Long> watched = withWatched(Positions.parse(offsets), placement, key);
        Map<Integer, Integer> leaders = new TreeMap<>();
        tag.epochsIn(id)
                .forEach((partition, epoch) -> leaders.put(partition, (int) Math.min(Integer.MAX_VALUE, epoch)));
        leaders.keySet().retainAll(watched.keySet());
        boolean hasRead = watched.values().stream().anyMatch(offset -> offset > 0);
        return Optional.of(
                new KeyPosition(topic.id(), watched, leaders, new KeyTrail(hasRead, false, false, placement.epoch())));
    }
}
