package io.braid.protocol.keys;

import io.braid.protocol.keys.ReadKeysRequest.Listing;
import io.braid.protocol.keys.ReadKeysResponse.Listed;
import io.braid.protocol.keys.ReadKeysResponse.ListedKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/** Merges the leaders' keys into a page, over one or more rounds. A pure core, used by one thread. */
final class KeyListRead extends LeaderRounds<KeyList> {
    private final KeyListQuery query;
    private final List<ListedKey> keys = new ArrayList<>();
    private long bytes;
    private boolean partial;

    /** The lowest term that the page has not covered, or null after the last. */
    private byte[] from;

    /** The lowest limit of the next round. It doubles, so that deleted keys need few rounds. */
    private int minLimit;

    KeyListRead(KeyListQuery query, boolean patient) {
        super(query.topic(), "", patient);
        this.query = query;
        discard();
    }

    @Override
    void discard() {
        keys.clear();
        bytes = 0;
        partial = false;
        from = query.after().map(KeyListPosition::from).orElse(query.prefix());
        minLimit = 1;
    }

    @Override
    ReadKeysRequest request(int broker) {
        Listing listing =
                new Listing(query.prefix(), from, Math.max(minLimit, query.limit() - keys.size()), query.withContent());
        return new ReadKeysRequest(
                        broker,
                        query.topic(),
                        List.of(),
                        KeyQuery.ALL_PARTITIONS,
                        true,
                        KeyQuery.NO_TIME,
                        Uuid.ZERO_UUID,
                        Map.of(),
                        Map.of(),
                        1,
                        (int) (query.maxBytes() - bytes))
                .withListing(Optional.of(listing));
    }

    @Override
    List<byte[]> nextKeys() {
        return List.of();
    }

    @Override
    boolean hasPosition() {
        return query.after().isPresent();
    }

    @Override
    Step merge(List<ReadKeysResponse> responses) {
        if (query.after()
                .filter(start -> !start.topicId().equals(last.topicId()))
                .isPresent()) {
            return new Failed(new KeyReadException(
                    KeyReadException.FOREIGN_POSITION,
                    "the position belongs to topic id " + query.after().get().topicId() + ", but topic " + query.topic()
                            + " has id " + last.topicId() + "; list the keys again without the position"));
        }
        List<ListedKey> found = List.of();
        byte[] end = null;
        for (ReadKeysResponse response : responses) {
            if (response.listed().isEmpty()) {
                return unsupported(response, "listing keys");
            }
            Listed listed = response.listed().get();
            found = found.isEmpty() ? listed.keys() : union(found, listed.keys());
            partial |= listed.partial();
            if (listed.next().isPresent()
                    && (end == null || Arrays.compareUnsigned(listed.next().get(), end) < 0)) {
                end = listed.next().get();
            }
        }

        for (ListedKey one : found) {
            if (end != null && Arrays.compareUnsigned(KeyTerms.of(one.key()), end) >= 0) {
                break; // Another leader may have any key from the end on.
            }
            if ((one.latest().value() != null || query.withTombstones()) && !add(one)) {
                from = KeyTerms.after(keys.get(keys.size() - 1).key());
                return new Done();
            }
        }
        from = end;
        minLimit = Math.min(KeyApis.MAX_LISTED_KEYS, 2 * minLimit);
        return end == null || keys.size() == query.limit() || bytes >= query.maxBytes()
                ? new Done()
                : new Ask(last.leaders());
    }

    private static List<ListedKey> union(List<ListedKey> some, List<ListedKey> others) {
        Map<byte[], ListedKey> all = new TreeMap<>(Arrays::compareUnsigned);
        Stream.concat(some.stream(), others.stream())
                .forEach(one -> all.merge(KeyTerms.of(one.key()), one, KeyListRead::newer));
        return List.copyOf(all.values());
    }

    private static ListedKey newer(ListedKey one, ListedKey other) {
        KeyRecord a = one.latest();
        KeyRecord b = other.latest();
        return new ListedKey(
                one.key(),
                KeyRecord.precedes(a.timestampMs(), a.partition(), b.timestampMs(), b.partition(), true) ? a : b,
                one.unorderedPartitions() + other.unorderedPartitions());
    }

    /** Returns false if the page has no room. */
    private boolean add(ListedKey one) {
        long size = query.withContent() ? one.latest().chargedBytes() : one.key().length;
        if (keys.size() == query.limit() || (!keys.isEmpty() && bytes + size > query.maxBytes())) {
            return false;
        }
        keys.add(one);
        bytes += size;
        return true;
    }

    @Override
    KeyList result() {
        return new KeyList(
                last.topicId(),
                keys,
                Optional.ofNullable(from).map(key -> new KeyListPosition(last.topicId(), key)),
                partial);
    }
}
