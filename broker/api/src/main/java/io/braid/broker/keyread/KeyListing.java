package io.braid.broker.keyread;

import io.braid.log.keys.KeyLookup;
import io.braid.protocol.keys.KeyApis;
import io.braid.protocol.keys.KeyRecord;
import io.braid.protocol.keys.KeyTerms;
import io.braid.protocol.keys.ReadKeysRequest.Listing;
import io.braid.protocol.keys.ReadKeysResponse.Listed;
import io.braid.protocol.keys.ReadKeysResponse.ListedKey;
import io.braid.protocol.keys.ReadKeysResponse.Result;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Finds the next keys in the indexes of this broker's shards. They are only candidates, so a {@link KeySearch} then reads
 * the latest record of each. Used by one thread at a time.
 */
final class KeyListing {
    /** The keys of one shard. */
    private final class Source {
        private final ShardRead shard;
        private KeyLookup lookup;
        private KeyLookup.Keys keys;

        /** The current term, or null after the last. */
        private byte[] head;

        Source(ShardRead shard) {
            this.shard = shard;
        }

        /** Returns the first term that the listing has not passed, or null. */
        @SuppressWarnings("ReferenceEquality")
        byte[] peek() throws IOException {
            if (lookup != shard.lookup()) {
                work.checkSlice();
                keys = shard.lookup().keys(listing.prefix(), from);
                advance();
                partial |= shard.mayLackKeys();
                lookup = shard.lookup();
            }
            while (head != null && (Arrays.compareUnsigned(head, from) < 0 || isErased())) {
                work.checkSlice();
                advance();
            }
            return head;
        }

        private void advance() throws IOException {
            head = keys.next();
            work.spend(shard.lookup().takeCost());
        }

        private boolean isErased() throws IOException {
            return !KeyTerms.isLong(head.length) && shard.isErased(head);
        }

        /** Returns the key of the current term, or null if it has no record or {@link #lacksSnapshot}. */
        byte[] key() throws IOException {
            return shard.lookup().keyOf(head, this::keyAt);
        }

        private byte[] keyAt(int storedAs, long offset) throws IOException {
            work.requireReader();
            int index = shard.partitionAt(storedAs);
            PartitionRead partition = index < 0 ? null : search.include(index);
            lacksSnapshot |= partition != null && partition.snapshot() == null;
            return partition == null || lacksSnapshot ? null : partition.keyAt(offset, MAX_LOGGED_KEY_BYTES);
        }
    }

    /** The candidates end at this size, which only long keys reach. */
    private static final int MAX_KEY_BYTES = KeyApis.MAX_LISTED_KEYS * KeyTerms.HEAD_BYTES;

    /** A listing omits a longer key, which only compression or a raised {@code max.message.bytes} admits. */
    private static final int MAX_LOGGED_KEY_BYTES = 1 << 20;

    private final Listing listing;
    private final KeySearch search;
    private final ReadWork work;
    private final List<Source> sources;
    private final List<byte[]> candidates = new ArrayList<>();
    private int keyBytes;
    private byte[] from;
    private boolean ended;
    private boolean partial;

    /** Whether only the log has the next key, in a partition that was not captured. */
    private boolean lacksSnapshot;

    KeyListing(Listing listing, KeySearch search, ReadWork work) {
        this.search = search;
        this.listing = listing;
        this.work = work;
        this.from = listing.from();
        this.sources = search.shards().stream().map(Source::new).toList();
    }

    /** Returns up to the limit of keys, in order. The shards must be open. After an empty result, capture them and call it again. */
    Optional<List<byte[]>> candidates() throws IOException {
        lacksSnapshot = false;
        for (Source next = next(); next != null; next = next()) {
            if (candidates.size() == listing.limit() || keyBytes >= MAX_KEY_BYTES) {
                return Optional.of(candidates);
            }
            byte[] key = next.key();
            if (lacksSnapshot) {
                return Optional.empty();
            }
            if (key == null || (key.length == 0 && next.head.length > 0)) {
                partial |= key != null;
                next.advance();
                work.checkSlice();
            } else {
                candidates.add(key);
                keyBytes += key.length;
                from = Arrays.copyOf(next.head, next.head.length + 1);
            }
        }
        ended = true;
        return Optional.of(candidates);
    }

    private Source next() throws IOException {
        Source first = null;
        for (Source source : sources) {
            byte[] term = source.peek();
            first = term != null && (first == null || Arrays.compareUnsigned(term, first.head) < 0) ? source : first;
        }
        return first;
    }

    /** @param results the latest records of the first candidates. A limit may have ended the last result before its record */
    Listed result(List<Result> results) {
        List<ListedKey> keys = new ArrayList<>(results.size());
        int covered = 0;
        for (Result result : results) {
            if (!result.records().isEmpty()) {
                KeyRecord latest = result.records().get(0);
                keys.add(new ListedKey(
                        candidates.get(covered),
                        listing.withContent() ? latest : latest.withoutContent(),
                        result.unorderedPartitions()));
            } else if (result.more()) {
                break;
            }
            covered++;
        }
        byte[] next = covered == 0 ? listing.from() : KeyTerms.after(candidates.get(covered - 1));
        return new Listed(keys, ended && covered == candidates.size() ? Optional.empty() : Optional.of(next), partial);
    }
}
