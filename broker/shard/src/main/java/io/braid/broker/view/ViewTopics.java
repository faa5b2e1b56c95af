package io.braid.broker.view;

import io.braid.broker.share.QueueStateTopic;
import io.braid.image.ClusterImage;
import io.braid.image.ViewImage;
import io.braid.image.placement.Relocation;
import io.braid.image.placement.Relocations;
import io.braid.log.read.ExpectedBatches;
import io.braid.log.read.LogOrderReader;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.Uuid;

/**
 * Selects the batches of a shard that belong to a view, for one response. A view shows a record of a moved partition
 * only in the copy to which it was first written. Create this after the snapshot of the log, so that the image knows
 * every copy in it. Owned by one reader.
 */
final class ViewTopics implements LogOrderReader.Topics {
    /** The only internal topic in the shards that views cover. */
    private static final byte[] QUEUE_STATE = QueueStateTopic.NAME.getBytes(StandardCharsets.US_ASCII);

    private final ClusterImage image;
    private final TopicNames.OfShard names;
    private final byte[] prefix;

    /** The names for the upcoming batches, starting at {@link #next}. */
    private final FoundNames ahead = new FoundNames();
    /** The name of a topic that was looked up out of order. */
    private final FoundNames single = new FoundNames();

    private ExpectedBatches expected = new ExpectedBatches();
    private int next;
    private int end;

    // The most recently queried topic.
    private long lastMsb;
    private long lastLsb;
    private FoundNames lastIn;
    private int lastAt;
    private boolean lastShown;

    ViewTopics(ClusterImage image, TopicNames.OfShard names, ViewImage view) {
        this.image = image;
        this.names = names;
        this.prefix = view.prefix().getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void expect(ExpectedBatches batches) {
        expected = batches;
        next = 0;
        end = batches.count();
        lastIn = null;
        names.find(batches, ahead);
    }

    /** Returns the upcoming batches. */
    ExpectedBatches expected() {
        return expected;
    }

    @Override
    public boolean contains(long idMsb, long idLsb) {
        if (lastIn == null || idMsb != lastMsb || idLsb != lastLsb) {
            lookUp(idMsb, idLsb);
            lastMsb = idMsb;
            lastLsb = idLsb;
            lastShown = lastIn.startsWith(lastAt, prefix) && !lastIn.hasName(lastAt, QUEUE_STATE);
        }
        return lastShown;
    }

    @Override
    public long firstOffset(long idMsb, long idLsb, int storedAs) {
        if (!contains(idMsb, idLsb)) {
            return 0; // ViewEnds also selects deleted topics.
        }
        Relocations relocations = lastIn.relocations(lastAt);
        int partition = relocations.partitionOf(storedAs);
        if (partition < 0) {
            return Relocation.Leftover.UNUSED;
        }
        Relocation relocation = relocations.get(partition);
        return relocation == null ? 0 : relocation.viewFrom(storedAs);
    }

    /** Returns the partition of a visible copy of the topic from the last {@link #contains} call. */
    int partitionOf(int storedAs) {
        return lastIn.relocations(lastAt).partitionOf(storedAs);
    }

    /** Whether the topic of the last {@link #contains} call no longer exists. */
    boolean isDeleted() {
        return !lastIn.exists(lastAt);
    }

    /** Returns the name of the topic from the last {@link #contains} call. */
    String name() {
        return lastIn.name(lastAt);
    }

    /** Sets the source headers to a partition of the topic from the last {@link #contains} call. */
    void setSource(SourceHeaders headers, int storedAs) {
        lastIn.setSource(lastAt, headers, partitionOf(storedAs));
    }

    private void lookUp(long idMsb, long idLsb) {
        while (next < end) {
            int i = next++;
            if (expected.topicIdMsb(i) == idMsb && expected.topicIdLsb(i) == idLsb) {
                lastIn = ahead;
                lastAt = i;
                return;
            }
        }
        single.set(0, image.topic(new Uuid(idMsb, idLsb)).orElse(null));
        lastIn = single;
        lastAt = 0;
    }
}
