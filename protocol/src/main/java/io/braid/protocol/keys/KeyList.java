package io.braid.protocol.keys;

import io.braid.protocol.keys.ReadKeysResponse.ListedKey;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * One page of a topic's keys, in the order of the unsigned bytes of their {@link KeyTerms}. It has the keys whose latest committed record is not a tombstone.
 *
 * @param next the start of the next page, which may be empty, unless the listing has ended. A limit on bytes or time can end a page early
 * @param partial whether keys may be missing, because their records are lost, or an index has only their terms
 */
public record KeyList(Uuid topicId, List<ListedKey> keys, Optional<KeyListPosition> next, boolean partial) {
    /** Returns the start of the next page for a reader that has consumed only some keys, and at least one if there are any. */
    public Optional<KeyListPosition> nextAfter(int count) {
        return count == keys.size()
                ? next
                : Optional.of(new KeyListPosition(
                        topicId, KeyTerms.after(keys.get(count - 1).key())));
    }

    /** Returns this page, unless only the producers' clocks determine the latest record of a key. */
    public KeyList requireOrder(String topic) {
        for (ListedKey listed : keys) {
            if (listed.unorderedPartitions() > 1) {
                throw KeyPage.unordered(topic, listed.key());
            }
        }
        return this;
    }
}
