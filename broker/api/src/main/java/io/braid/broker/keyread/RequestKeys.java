package io.braid.broker.keyread;

import io.braid.protocol.records.RecordStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Recognizes the keys of a request in a batch. Equal keys are represented by one array. Used by one thread at a time. */
final class RequestKeys {
    private final List<byte[]> keys;

    /** Empty for a single key. Buffers are comparable, so keys with the same hash code remain cheap. */
    private final Map<ByteBuffer, byte[]> byContent = new HashMap<>();

    private final ByteBuffer scratch;

    RequestKeys(List<byte[]> keys) {
        this.keys = keys;
        int longest = 0;
        for (byte[] key : keys) {
            longest = Math.max(longest, key.length);
            if (!isSingle()) {
                byContent.putIfAbsent(ByteBuffer.wrap(key), key);
            }
        }
        scratch = ByteBuffer.allocate(longest);
    }

    boolean isSingle() {
        return keys.size() == 1;
    }

    /** Returns the array that represents the key at an index of the request. */
    byte[] get(int index) {
        return isSingle() ? keys.get(0) : byContent.get(ByteBuffer.wrap(keys.get(index)));
    }

    /** Returns the array that represents the current record's key, which has then been read, or else null. */
    byte[] match(RecordStream records) throws IOException {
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
