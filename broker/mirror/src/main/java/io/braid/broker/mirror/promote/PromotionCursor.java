package io.braid.broker.mirror.promote;

import io.braid.broker.mirror.promote.PromotionCalls.Partition;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.config.TopicScope;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;

/**
 * A position in the topics of a promotion, in name order. It stays valid when topics are created or deleted.
 *
 * @param topic the last topic that has been visited entirely or in part, or ""
 * @param nextPartition the first partition of that topic that has not been visited
 */
record PromotionCursor(String topic, int nextPartition) {
    static final PromotionCursor START = new PromotionCursor("", 0);

    /** Returns the position after a page of partitions. */
    static PromotionCursor after(List<Partition> page) {
        Partition last = page.get(page.size() - 1);
        return new PromotionCursor(last.topic().name(), last.index() + 1);
    }

    /** Returns the next topics that pass the test. */
    List<TopicImage> topics(ClusterImage image, TopicScope scope, Predicate<TopicImage> test, int limit) {
        return image.topicsAfter(scope, topic).stream()
                .filter(test)
                .limit(limit)
                .toList();
    }

    /** Returns the next partitions of the topics that pass the test. */
    List<Partition> partitions(ClusterImage image, TopicScope scope, Predicate<TopicImage> test, int limit) {
        List<Partition> page = new ArrayList<>();
        image.topic(topic).filter(test).ifPresent(current -> add(current, nextPartition, page, limit));
        Iterator<TopicImage> rest = image.topicsAfter(scope, topic).iterator();
        while (page.size() < limit && rest.hasNext()) {
            TopicImage next = rest.next();
            if (test.test(next)) {
                add(next, 0, page, limit);
            }
        }
        return page;
    }

    private static void add(TopicImage topic, int from, List<Partition> page, int limit) {
        for (int index = from; index < topic.partitionCount() && page.size() < limit; index++) {
            page.add(new Partition(topic, index));
        }
    }
}
