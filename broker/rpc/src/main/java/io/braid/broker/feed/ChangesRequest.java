package io.braid.broker.feed;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Requests the changes in all <em>streams</em> that a broker leads. A stream is a shard for PartitionChanges, and a
 * partition of the offsets topic for OffsetChanges.
 */
public final class ChangesRequest extends FeedRequest {
    private Map<Integer, FeedCursor> cursors;

    public ChangesRequest(short apiKey) {
        this(apiKey, -1, List.of(), Map.of());
    }

    /** @param cursors the reader's positions by stream; a stream without one is reported as reset */
    public ChangesRequest(short apiKey, int broker, List<String> prefixes, Map<Integer, FeedCursor> cursors) {
        super(apiKey, broker, prefixes);
        this.cursors = new TreeMap<>(cursors);
    }

    public FeedCursor cursor(int stream) {
        return cursors.getOrDefault(stream, FeedCursor.NONE);
    }

    @Override
    void encodeFields(ByteWriter out) {
        out.writeList(List.copyOf(cursors.entrySet()), (to, cursor) -> {
            to.writeVarint(cursor.getKey());
            to.writeLong(cursor.getValue().journal());
            to.writeVarlong(cursor.getValue().sequence());
        });
    }

    @Override
    void decodeFields(ByteReader in) {
        cursors = new TreeMap<>();
        in.readList(from -> Map.entry(from.readVarint(), new FeedCursor(from.readLong(), from.readVarlong())))
                .forEach(cursor -> cursors.put(cursor.getKey(), cursor.getValue()));
    }
}
