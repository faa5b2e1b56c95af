package io.braid.broker.scan;

import io.braid.broker.handler.ResponseMemory;
import io.braid.broker.pattern.ScanPattern;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.log.read.LogOrderReader;
import io.braid.log.read.OrderedBatch;
import io.braid.protocol.scan.NamedPartition;
import io.braid.protocol.scan.PatternRoute;
import io.braid.protocol.scan.PatternSlots;
import io.braid.protocol.scan.RangeSet;
import org.apache.kafka.common.Uuid;

/** Selects the batches in some slots of a pattern, according to one image. Used by one thread at a time. */
final class PatternSelector implements LogOrderReader.Topics {
    private final PatternRoutes.Known known;
    private final ScanPattern pattern;
    private final RangeSet slots;
    private final ClusterImage image;

    /** The result of the last lookup, or null. */
    private TopicImage topic;

    PatternSelector(PatternRoutes.Known known, RangeSet slots, ClusterImage image) {
        this.known = known;
        this.pattern = known.pattern();
        this.slots = slots;
        this.image = image;
    }

    @Override
    public boolean contains(long idMsb, long idLsb) {
        return find(idMsb, idLsb) && pattern.matches(topic.name());
    }

    @Override
    public boolean contains(long idMsb, long idLsb, int partition) {
        return find(idMsb, idLsb)
                && slots.contains(PatternSlots.slotOf(topic.name(), partition))
                && isScanned(topic, partition)
                && pattern.matches(topic.name());
    }

    /** Returns whether a partition exists, and has its records in log order under its own number. */
    static boolean isScanned(TopicImage topic, int partition) {
        return partition < topic.partitionCount() && !topic.hasMoved(partition) && topic.storesUserRecords();
    }

    private boolean find(long idMsb, long idLsb) {
        if (topic == null || topic.idMsb() != idMsb || topic.idLsb() != idLsb) {
            topic = image.topic(new Uuid(idMsb, idLsb)).orElse(null);
        }
        return topic != null;
    }

    boolean mayBlock() {
        return image.hasTopicFiles();
    }

    /** Selects like its pattern up to the first topic that is not in memory, and then everything, so that the sink can stop. */
    final class UntilCold implements LogOrderReader.Topics {
        private boolean cold;

        @Override
        public boolean contains(long idMsb, long idLsb) {
            return isCold(idMsb, idLsb) || PatternSelector.this.contains(idMsb, idLsb);
        }

        @Override
        public boolean contains(long idMsb, long idLsb, int partition) {
            return isCold(idMsb, idLsb) || PatternSelector.this.contains(idMsb, idLsb, partition);
        }

        private boolean isCold(long idMsb, long idLsb) {
            cold = cold || !image.isTopicInMemory(new Uuid(idMsb, idLsb));
            return cold;
        }

        boolean foundCold() {
            return cold;
        }
    }

    /** Requires a selected batch. */
    NamedPartition nameOf(OrderedBatch batch) {
        find(batch.topicIdMsb(), batch.topicIdLsb());
        return new NamedPartition(topic.name(), topic.id(), batch.partition());
    }

    long version() {
        return image.version();
    }

    PatternRoute route(ResponseMemory memory) {
        return PatternRoutes.route(known, image, memory);
    }
}
