package io.braid.broker.view;

import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.log.read.ExpectedBatches;
import java.lang.ref.SoftReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;

/**
 * The names of the topics that readers of views have met, shard by shard. In the image, a name among a million is seven waits for memory away,
 * which is more than all else that a small record costs. Those of one shard fit into the processor's caches.
 *
 * <p>They take up to a sixteenth of the heap, and are let go when nobody reads for long or memory is short. Thread-safe; not for event loops.
 */
public final class TopicNames {
    private final long maxBytes;
    private SoftReference<Known> known = new SoftReference<>(null);

    public TopicNames() {
        this(Math.min(1L << 30, Runtime.getRuntime().maxMemory() / 16));
    }

    /** @param maxBytes of heap, more or less; further names are looked up in the image each time */
    TopicNames(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Those of a shard as of this image, or of a later one. For one answer. */
    synchronized OfShard of(int shardId, ClusterImage image) {
        Known now = known.get();
        if (now == null) {
            now = new Known(image);
            known = new SoftReference<>(now);
        }
        now.follow(image);
        return now.of(shardId);
    }

    private final class Known {
        private final Map<Integer, OfShard> shards = new ConcurrentHashMap<>();
        private volatile ClusterImage image;

        Known(ClusterImage image) {
            this.image = image;
        }

        /** The image comes first: whoever adds a name by the one before has done so when the shard hears of the deletion. */
        void follow(ClusterImage newer) {
            ClusterImage before = image;
            if (newer.version() <= before.version()) {
                return;
            }
            image = newer;
            for (TopicImage topic : newer.changesSince(before).topicsDeleted()) {
                for (int shardId : topic.shardIds()) {
                    OfShard shard = shards.get(shardId);
                    if (shard != null) {
                        shard.delete(topic);
                    }
                }
            }
        }

        OfShard of(int shardId) {
            return shards.computeIfAbsent(shardId, id -> new OfShard(this));
        }

        long shareBytes() {
            return Math.min(NameTable.FULL_BYTES, maxBytes / shards.size());
        }
    }

    /** The names of one shard. Thread-safe. */
    static final class OfShard {
        private final Known all;
        private NameTable table = new NameTable();

        // Of the batches whose topics the table does not have.
        private final int[] missing = new int[ExpectedBatches.MOST];
        private final Uuid[] ids = new Uuid[ExpectedBatches.MOST];
        private final TopicImage[] topics = new TopicImage[ExpectedBatches.MOST];

        private OfShard(Known all) {
            this.all = all;
        }

        /** Finds the names of the topics of batches. */
        synchronized void find(ExpectedBatches batches, FoundNames found) {
            table.prefetch(batches);
            int count = 0;
            for (int i = 0; i < batches.count(); i++) {
                int entry = table.find(batches.topicIdMsb(i), batches.topicIdLsb(i));
                if (entry == NameTable.NONE) {
                    ids[count] = new Uuid(batches.topicIdMsb(i), batches.topicIdLsb(i));
                    missing[count++] = i;
                } else {
                    found.set(i, table, entry);
                }
            }
            if (count > 0) {
                learn(count, found);
            }
        }

        private void learn(int count, FoundNames found) {
            all.image.topics(ids, count, topics);
            boolean hasRoom = table.heapBytes() < all.shareBytes();
            for (int i = 0; i < count; i++) {
                TopicImage topic = topics[i];
                if (topic == null || !hasRoom) {
                    found.set(missing[i], topic == null ? "" : topic.name());
                    continue;
                }
                int entry = table.find(topic.idMsb(), topic.idLsb()); // it may be among them twice
                entry = entry == NameTable.NONE ? table.add(topic.idMsb(), topic.idLsb(), topic.name()) : entry;
                found.set(missing[i], table, entry);
            }
        }

        private synchronized void delete(TopicImage topic) {
            table.delete(topic.idMsb(), topic.idLsb());
            if (table.isMostlyDeleted()) {
                table = new NameTable();
            }
        }

        /** Of its table. */
        synchronized long heapBytes() {
            return table.heapBytes();
        }
    }
}
