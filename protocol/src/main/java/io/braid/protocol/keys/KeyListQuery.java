package io.braid.protocol.keys;

import io.braid.protocol.text.KeyText;
import java.util.Optional;

/**
 * A request for one page of a topic's keys. The constructor throws an IllegalArgumentException that names the invalid value.
 *
 * @param after the {@link KeyList#next} of the previous page
 * @param withContent whether the latest records have their values and headers
 * @param maxBytes the limit on the {@link KeyRecord#chargedBytes} of such records, or else on the bytes of the keys, which only the first may exceed
 * @param withTombstones whether to list the keys whose latest record is a tombstone too
 */
@SuppressWarnings("ArrayRecordComponent") // nobody changes or compares it
public record KeyListQuery(
        String topic,
        byte[] prefix,
        Optional<KeyListPosition> after,
        int limit,
        boolean withContent,
        int maxBytes,
        boolean withTombstones) {

    public KeyListQuery(
            String topic,
            byte[] prefix,
            Optional<KeyListPosition> after,
            int limit,
            boolean withContent,
            int maxBytes) {
        this(topic, prefix, after, limit, withContent, maxBytes, false);
    }

    public KeyListQuery {
        if (limit < 1 || limit > KeyApis.MAX_LISTED_KEYS) {
            throw new IllegalArgumentException("limit=" + limit + " is not from 1 to " + KeyApis.MAX_LISTED_KEYS);
        }
        if (prefix.length > KeyApis.MAX_PREFIX_BYTES) {
            throw new IllegalArgumentException("prefix=" + KeyText.quote(prefix) + " has " + prefix.length
                    + " bytes, but the maximum is " + KeyApis.MAX_PREFIX_BYTES);
        }
    }
}
