package io.braid.quorum;

import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.protocol.memory.MemoryShare;
import io.braid.quorum.message.RecordBatch;
import io.braid.quorum.store.TopicStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * A controller's recent metadata records, for brokers that are slightly behind. Bounded by record count and size, in proportion to the cost of a snapshot,
 * except that the records of the last command are always retained. A broker that is further behind needs a snapshot.
 * Owned by the controller thread.
 */
public final class MetadataFeed {
    private static final int MIN_RECORDS = 50_000;

    private static final long MAX_BYTES = MemoryShare.METADATA_FEED.bytes();

    private static final long MIN_BYTES = Math.min(16 << 20, MAX_BYTES);

    /** A large image raises the limits, so that a broker that has loaded its snapshot can still catch up. */
    private static final int TOPICS_PER_RECORD = 8;

    private static final int FOOTPRINT_PER_BYTE = 16;
    /**
     * The maximum size of a response, unless a single batch or chunk is larger. Kept small because every broker of a
     * large cluster may have one in flight at the same time.
     */
    static final int MAX_RESPONSE_BYTES = 256 << 10;

    private static final class Kept {
        final long before;
        final int records;
        final byte[] encoded;

        Kept(RecordBatch batch) {
            this.before = batch.before();
            this.records = batch.records().size();
            this.encoded = batch.encode();
        }
    }

    private final Deque<Kept> kept = new ArrayDeque<>();
    private int records;
    private long bytes;
    private ClusterImage image = ClusterImage.EMPTY;

    public ClusterImage image() {
        return image;
    }

    /** Appends the records that advanced the image. */
    public void add(ClusterImage before, ClusterImage after, List<MetadataRecord> added) {
        add(before, after, added, 0);
    }

    /** @param origin see {@link RecordBatch} */
    void add(ClusterImage before, ClusterImage after, List<MetadataRecord> added, long origin) {
        if (after.version() <= image.version()) {
            return;
        }
        if (before.version() != image.version()) {
            replace(after);
            return;
        }
        image = after;
        kept.addLast(new Kept(new RecordBatch(before.version(), after.version(), added, origin)));
        records += added.size();
        bytes += kept.getLast().encoded.length;
        int maxRecords = Math.max(MIN_RECORDS, after.topicCount() / TOPICS_PER_RECORD);
        long imageBytes = Math.max(TopicStore.fileBytes(after), after.footprint());
        long maxBytes = Math.max(MIN_BYTES, Math.min(MAX_BYTES, imageBytes / FOOTPRINT_PER_BYTE));
        while ((records > maxRecords || bytes > maxBytes) && kept.size() > 1) {
            Kept oldest = kept.removeFirst();
            records -= oldest.records;
            bytes -= oldest.encoded.length;
        }
    }

    /** Replaces the entire image and discards the records, which no longer lead to it. */
    public void replace(ClusterImage now) {
        if (now.version() > image.version()) {
            image = now;
            kept.clear();
            records = 0;
            bytes = 0;
        }
    }

    /** Returns the oldest version from which a broker can catch up without a snapshot. */
    long oldestVersion() {
        return kept.isEmpty() ? image.version() : kept.getFirst().before;
    }

    /**
     * Returns the encoded batches that follow an image version, or empty if no retained batch starts at that version.
     * Returns at least one batch, and more only within both {@code maxBytes} and {@value #MAX_RESPONSE_BYTES} bytes.
     */
    public Optional<List<byte[]>> after(long version, int maxBytes) {
        // Search from the newest batch, since most requests need only the last few.
        Deque<Kept> newer = new ArrayDeque<>();
        for (Iterator<Kept> each = kept.descendingIterator(); each.hasNext(); ) {
            Kept next = each.next();
            if (next.before < version) {
                break;
            }
            newer.addFirst(next);
        }
        if (newer.isEmpty() || newer.getFirst().before != version) {
            return Optional.empty();
        }
        List<byte[]> batches = new ArrayList<>();
        int bytes = 0;
        for (Kept each : newer) {

            bytes += each.encoded.length;
            if (!batches.isEmpty() && bytes > Math.min(maxBytes, MAX_RESPONSE_BYTES)) {
                break;
            }
            batches.add(each.encoded);
        }
        return Optional.of(batches);
    }
}
