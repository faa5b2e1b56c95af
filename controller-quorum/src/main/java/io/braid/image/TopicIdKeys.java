package io.braid.image;

import io.braid.image.collection.TopicHashes;
import io.braid.protocol.trie.HashTrie;
import org.apache.kafka.common.Uuid;

/** Indexes topics by id. */
final class TopicIdKeys implements HashTrie.Keys<Uuid, TopicImage> {
    @Override
    public int hash(Uuid id) {
        return TopicHashes.ofId(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    @Override
    public int hashOf(TopicImage topic) {
        return TopicHashes.ofId(topic.idMsb(), topic.idLsb());
    }

    @Override
    public boolean matches(TopicImage topic, Uuid id) {
        return topic.id().equals(id);
    }

    @Override
    public boolean sameKey(TopicImage one, TopicImage other) {
        return one.idMsb() == other.idMsb() && one.idLsb() == other.idLsb();
    }
}
