package io.braid.image;

import io.braid.protocol.trie.HashTrie;

/**
 * Counts the topics of each <em>shape</em>. A shape is everything about a topic except its id and name, and is
 * represented by the first topic that had it. A topic with many partitions has a separate shape, so that the lookups
 * for each of its partitions return one object and allocate nothing. Owned by one {@link TopicTableBuilder}.
 */
final class TopicShapes {
    static final HashTrie<TopicImage, Use> NONE = HashTrie.empty(new ShapeKeys());

    private static final int MANY_PARTITIONS = 32;

    record Use(TopicImage shape, int topics) {}

    private final HashTrie.Edit<TopicImage, Use> uses;

    TopicShapes(HashTrie<TopicImage, Use> from) {
        uses = from.edit();
    }

    /** Counts a topic and returns its shape. */
    TopicImage add(TopicImage topic) {
        Use known = uses.get(topic);
        Use now = known == null ? new Use(topic, 1) : new Use(known.shape(), known.topics() + 1);
        uses.put(now);
        return now.shape();
    }

    /** Counts further topics of a shape that is in use, or fewer if {@code topics} is negative. */
    void count(TopicImage topic, int topics) {
        Use known = uses.get(topic);
        if (known.topics() + topics == 0) {
            uses.remove(known);
        } else {
            uses.put(new Use(known.shape(), known.topics() + topics));
        }
    }

    void remove(TopicImage topic) {
        count(topic, -1);
    }

    HashTrie<TopicImage, Use> done() {
        return uses.done();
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
