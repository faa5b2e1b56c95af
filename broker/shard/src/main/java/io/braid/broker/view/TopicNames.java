package io.braid.broker.view;

import io.braid.image.ClusterImage;
import io.braid.image.ImageChanges;
import io.braid.image.TopicImage;
import io.braid.log.read.ExpectedBatches;
import io.braid.protocol.memory.MemoryShare;
import java.lang.ref.SoftReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;

/**
 * Caches, per shard, the topic names that view readers have encountered. Finding one name among a million in the
 * metadata image takes seven cache misses, which is more than all other work for a small record. The names of one shard
 * fit in the CPU caches. Topics with moved partitions are not cached, because readers also need their relocations.
 *
 * <p>The cache stops growing at a sixteenth of the heap, and is released when it has been idle for a long time or memory is
 * low. Thread-safe; must not be used on event loops.
 */
public final class TopicNames {
    private final long maxBytes;
    private SoftReference<Known> known = new SoftReference<>(null);

    public TopicNames() {
        this(MemoryShare.TOPIC_NAMES.bytes());
    }

    /**
     * Creates an empty cache.
     *
     * @param maxBytes the approximate heap limit; further names are looked up in the image each time
     */
    TopicNames(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Returns the names of a shard as of this image or a later one, for use in one response. */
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

        /**
         * Applies the deletions and moves of a newer image. Publishes the image first, so that a name that was looked up in
         * the previous image cannot be inserted after its deletion.
         */
        void follow(ClusterImage newer) {
            ClusterImage before = image;
            if (newer.version() <= before.version()) {
                return;
            }
            image = newer;
            newer.recentChangesSince(before)
                    .ifPresentOrElse(this::apply, () -> shards.values().forEach(OfShard::clear));
        }

        private void apply(ImageChanges changes) {
            for (TopicImage topic : changes.topicsChanged()) {
                if (!topic.relocations().isEmpty()) {
                    shards.values().forEach(shard -> shard.exclude(topic));
                }
            }
            for (TopicImage topic : changes.topicsDeleted()) {
                for (int shardId : topic.shardIds()) {
                    OfShard shard = shards.get(shardId);
                    if (shard != null) {
                        shard.delete(topic);
                    }
                }
            }
        }

        OfShard of(int shardId) {
            if (!shards.containsKey(shardId)) {
                shards.put(shardId, new OfShard(this));
                shards.values().forEach(OfShard::fitShare);
            }
            return shards.get(shardId);
        }

        long shareBytes() {
            return Math.min(NameTable.FULL_BYTES, maxBytes / shards.size());
        }
    }

    /** The names of one shard. Thread-safe. */
    static final class OfShard {
        /** A full table starts over after this many misses per name, so that it follows the topics in use. */
        private static final int MISSES_PER_NAME = 8;

        private final Known all;
        private NameTable table = new NameTable();
        private long missesWhileFull;

        // Scratch space for the batches whose topics are not in the table.
        private final int[] missing = new int[ExpectedBatches.CAPACITY];
        private final Uuid[] ids = new Uuid[ExpectedBatches.CAPACITY];
        private final TopicImage[] topics = new TopicImage[ExpectedBatches.CAPACITY];

        private OfShard(Known all) {
            this.all = all;
        }

        /** Looks up the topic names of the batches. */
        synchronized void find(ExpectedBatches batches, FoundNames found) {
            if (table.size() > 0 && missesWhileFull > (long) MISSES_PER_NAME * table.size()) {
                clear();
            }
            table.prefetch(batches);
            int count = 0;
            for (int i = 0; i < batches.count(); i++) {
                int entry = table.find(batches.topicIdMsb(i), batches.topicIdLsb(i));
                if (entry == NameTable.NONE || table.isExcluded(entry)) {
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
            missesWhileFull += hasRoom ? 0 : count;
            for (int i = 0; i < count; i++) {
                TopicImage topic = topics[i];
                if (topic == null || !hasRoom || !topic.relocations().isEmpty()) {
                    found.set(missing[i], topic);
                    continue;
                }
                int entry = table.find(topic.idMsb(), topic.idLsb()); // The topic may occur twice among the batches.
                entry = entry == NameTable.NONE ? table.add(topic.idMsb(), topic.idLsb(), topic.name()) : entry;
                if (table.isExcluded(entry)) {
                    found.set(missing[i], topic);
                } else {
                    found.set(missing[i], table, entry);
                }
            }
        }

        private synchronized void exclude(TopicImage topic) {
            table.exclude(topic.idMsb(), topic.idLsb());
        }

        private synchronized void delete(TopicImage topic) {
            table.delete(topic.idMsb(), topic.idLsb());
            if (table.isMostlyDeleted()) {
                clear();
            }
        }

        /** Discards a table that grew while fewer shards shared the limit. Its last growth may have doubled it. */
        private synchronized void fitShare() {
            if (table.size() > 0 && table.heapBytes() > 2 * all.shareBytes()) {
                clear();
            }
        }

        private synchronized void clear() {
            table = new NameTable();
            missesWhileFull = 0;
        }

        /** Returns the heap size of the table. */
        synchronized long heapBytes() {
            return table.heapBytes();
        }
    }
}
