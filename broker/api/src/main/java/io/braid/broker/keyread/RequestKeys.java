package io.braid.broker.keyread;

import io.braid.protocol.records.RecordInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Recognizes the keys of a request in a batch.  Used by one thread at a time. */
final class RequestKeys {
    private final List<byte[]> keys;

    /** Null until a batch is read. Buffers are comparable, so keys with the same hash code remain cheap. */
    private Map<ByteBuffer, byte[]> byContent;

    private ByteBuffer scratch;

    RequestKeys(List<byte[]> keys) {
        this.keys = keys;
    }

    private void index() {
        byContent = new HashMap<>();
        int longest = 0;
        for (byte[] key : keys) {
            longest = Math.max(longest, key.length);
            byContent.put(ByteBuffer.wrap(key), key);
        }
        scratch = ByteBuffer.allocate(longest);
    }

    boolean isSingle() {
        return keys.size() == 1;
    }

    byte[] get(int index) {
        return keys.get(index);
    }

    /** Returns the current record's key, which has then been read, or null if the request lacks it. */
    byte[] match(RecordInput records) throws IOException {
        if (byContent == null) {
            index();
        }
        int length = records.readVarint();
        if (length < 0 || length > scratch.capacity() || (isSingle() && length < scratch.capacity())) {
            return null;
        }
        records.read(scratch.array(), length);
        if (isSingle()) {
            return Arrays.equals(scratch.array(), keys.get(0)) ? keys.get(0) : null;
        }
        return byContent.get(scratch.limit(length));
    }
}
