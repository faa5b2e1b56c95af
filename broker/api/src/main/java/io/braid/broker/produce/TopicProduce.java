package io.braid.broker.produce;

import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;

/** One topic of a produce request. */
record TopicProduce(Uuid id, String name, List<PartitionProduce> partitions) {
    /** From this version, requests and responses name topics by id. */
    static final short FIRST_VERSION_WITH_IDS = 13;

    static boolean anyPartition(List<TopicProduce> topics, Predicate<PartitionProduce> test) {
        for (int t = 0; t < topics.size(); t++) {
            List<PartitionProduce> partitions = topics.get(t).partitions();
            for (int i = 0; i < partitions.size(); i++) {
                if (test.test(partitions.get(i))) {
                    return true;
                }
            }
        }
        return false;
    }
}
