package io.braid.broker.http.record.read;

import io.braid.image.TopicImage;
import io.braid.protocol.cursor.Cursor;
import io.braid.protocol.cursor.KeyTrail;
import io.braid.protocol.keys.KeyPlacement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;

/** Translates between the cursor of a key's history and the cursors and event ids of {@code /records}. Stateless. */
public final class HistoryCursors {
    private HistoryCursors() {}

    /** Adds offset 0 for each omitted partition whose deleted records a history would report. */
    static Map<Integer, Long> withWatched(Map<Integer, Long> offsets, KeyPlacement placement, byte[] key) {
        if (placement.isHomeComplete()) {
            return Map.of(placement.home(key), offsets.getOrDefault(placement.home(key), 0L));
        }
        List<Integer> watched = placement.partitionCount() > Cursor.NARROW_PARTITIONS
                ? placement.likelyPartitions(key)
                : IntStream.range(0, placement.partitionCount()).boxed().toList();
        Map<Integer, Long> all = new TreeMap<>(offsets);
        watched.forEach(partition -> all.putIfAbsent(partition, 0L));
        return all;
    }

    /**
     * Returns the position in a key's history for any cursor or event id with offsets. Only a history's cursor says whether the reader
     * has seen the key. For the others, the position assumes that it has, because an erasure would otherwise go unreported.
     *
     * @param byKey false for a read by header, which accepts only its own cursors
     */
    public static Optional<Cursor> parse(String text, TopicImage topic, byte[] key, boolean byKey) {
        CursorText.Form form = CursorText.formOf(text);
        if (form == CursorText.Form.HISTORY) {
            return Optional.of(CursorText.parse(text, form, Optional.of(key)));
        }
        if (!byKey || (form != CursorText.Form.OFFSETS && form != CursorText.Form.KEY_SCAN)) {
            return Optional.empty();
        }
        Cursor id = CursorText.parse(text, form, Optional.empty());
        if (!id.topicId().equals(Uuid.ZERO_UUID) && !id.topicId().equals(topic.id())) {
            throw TopicTag.recreated(topic.name());
        }
        if (id.fromMs() != Cursor.ANY_TIME) {
            return Optional.empty();
        }
        KeyPlacement placement = topic.keyPlacement();
        Map<Integer, Long> watched = withWatched(id.offsets(), placement, key);
        Map<Integer, Integer> leaders = new TreeMap<>(id.epochs());
        leaders.keySet().retainAll(watched.keySet());
        boolean hasRead = watched.values().stream().anyMatch(offset -> offset > 0);
        return Optional.of(
                new Cursor(topic.id(), watched, leaders, new KeyTrail(hasRead, false, false, placement.epoch())));
    }
}
