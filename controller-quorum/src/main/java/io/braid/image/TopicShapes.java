package io.braid.image;

import io.braid.image.collection.TopicHashes;
import io.braid.image.placement.Placement;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.trie.HashTrie;

/**
 * Counts the topics of each <em>shape</em>. A shape is everything about a topic except its id and name, and is
 * represented by the first topic that had it. A topic with many partitions has a separate shape, so that the lookups
 * for each of its partitions return one object and allocate nothing. Owned by one {@link TopicTableBuilder}.
 */
final class TopicShapes {

    static final Totals NONE = new Totals(HashTrie.empty(new ShapeKeys()), 0, 0, 0);

    private static final int MANY_PARTITIONS = 32;

    record Use(TopicImage shape, int topics) {}

    /**
     * The shapes and sizes of a table. They do not depend on which topics are in files.
     *
     * @param bytes the footprint if all topics are on the heap
     * @param storableBytes the part of it that files can take over
     */
    record Totals(HashTrie<TopicImage, Use> uses, long bytes, long storableBytes, int storableTopics) {}

    private final HashTrie.Edit<TopicImage, Use> uses;
    private long bytes;
    private long storableBytes;
    private int storableTopics;

    TopicShapes(Totals from) {
        uses = from.uses().edit();
        bytes = from.bytes();
        storableBytes = from.storableBytes();
        storableTopics = from.storableTopics();
    }

    /** Returns whether topics of this shape can move to a file. The others have state of their own on the heap, or are always in use. */
    static boolean isStorable(TopicImage shape) {
        return !isSeparate(shape) && shape.storesUserRecords() && shape.mirror().isEmpty();
    }

    /** Counts a topic and returns its shape. */
    TopicImage add(TopicImage topic) {
        addBytes(topic.name().length(), isStorable(topic));
        return count(topic, 1);
    }

    /** Counts the topics of a file, and returns them with the table's shapes. */
    StoredTopics add(StoredTopics stored) {
        addBytes(stored.nameBytes(), true);
        return stored.withShapes(use -> count(use.shape(), use.topics()));
    }

    void remove(TopicImage topic) {
        addBytes(-topic.name().length(), isStorable(topic));
        count(topic, -1);
    }

    /** Counts further topics like this one, without their names, or fewer if {@code topics} is negative. Returns their shape. */
    TopicImage count(TopicImage topic, int topics) {
        Use known = uses.get(topic);
        Use now = known == null ? new Use(topic, topics) : new Use(known.shape(), known.topics() + topics);
        if (now.topics() == 0) {
            uses.remove(known);
        } else {
            uses.put(now);
        }
        int newShapes = known == null ? 1 : now.topics() == 0 ? -1 : 0;
        long each = Footprint.of(topic) - topic.name().length();
        boolean storable = isStorable(topic);
        // One topic of each shape stays on the heap to represent it.
        addBytes(newShapes * (each + Footprint.ofShapes(1)), false);
        addBytes((topics - newShapes) * each, storable);
        storableTopics += storable ? topics : 0;
        return now.shape();
    }

    Totals done() {
        return new Totals(uses.done(), bytes, storableBytes, storableTopics);
    }

    private void addBytes(long more, boolean storable) {
        bytes += more;
        storableBytes += storable ? more : 0;
    }

    private static boolean isSeparate(TopicImage topic) {
        return topic.partitionCount() >= MANY_PARTITIONS || !topic.relocations().isEmpty();
    }

    private static final class ShapeKeys implements HashTrie.Keys<TopicImage, Use> {
        @Override
        public int hash(TopicImage topic) {
            if (isSeparate(topic)) {
                return TopicHashes.ofId(topic.idMsb(), topic.idLsb());
            }
            Placement last = topic.placements().last();
            long placement = (long) ShardImage.id(last.poolId(), last.first()) << Integer.SIZE | last.modulus();
            int configs = topic.configs().isEmpty() ? 0 : topic.configs().hashCode();
            configs += topic.mirror().hashCode();
            return TopicHashes.ofId(placement, (long) configs * MANY_PARTITIONS + topic.partitionCount());
        }

        @Override
        public int hashOf(Use use) {
            return hash(use.shape());
        }

        @Override
        public boolean matches(Use use, TopicImage topic) {
            TopicImage shape = use.shape();
            return shape.hasShapeOf(topic)
                    && (!isSeparate(topic) || (shape.idMsb() == topic.idMsb() && shape.idLsb() == topic.idLsb()));
        }

        @Override
        public boolean sameKey(Use one, Use other) {
            return matches(one, other.shape());
        }
    }
}
