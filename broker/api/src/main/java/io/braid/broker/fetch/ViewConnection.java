package io.braid.broker.fetch;

import io.braid.broker.access.Caller;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** The views that one Kafka connection reads, for the check of {@link ViewReaders}. Thread-safe. */
final class ViewConnection {
    private static final int MAX_VIEWS = 1024;

    private final Caller caller;

    /** The partition count of each view at the first fetch or the last check. */
    private final Map<Uuid, Integer> counts = new ConcurrentHashMap<>(0);

    /** The views whose next fetch must fail. */
    private final Set<Uuid> grown = ConcurrentHashMap.newKeySet(0);

    private volatile boolean needsFullFetch;

    ViewConnection(Caller caller) {
        this.caller = caller;
    }

    Caller caller() {
        return caller;
    }

    /** Fails a fetched partition once if its view has grown. */
    void onFetched(ClusterImage image, FetchPartition p) {
        if (counts.size() < MAX_VIEWS && !counts.containsKey(p.topicId())) {
            image.topic(p.topicId()).ifPresent(view -> counts.put(view.id(), view.partitionCount()));
        }
        if (p.error() == Errors.NONE && grown.remove(p.topicId())) {
            p.takeRecords().release();
            p.fail(Errors.INVALID_PARTITIONS);
        }
    }

    void forEachGrown(ClusterImage image, Consumer<TopicImage> action) {
        counts.forEach((id, count) -> image.topic(id)
                .ifPresentOrElse(
                        view -> {
                            if (view.partitionCount() > count) {
                                action.accept(view);
                            }
                        },
                        () -> counts.remove(id)));
    }

    void onChecked(TopicImage view, boolean groupMember) {
        counts.put(view.id(), view.partitionCount());
        if (!groupMember) {
            grown.add(view.id());
            needsFullFetch = true;
        }
    }

    /** Returns whether the fetch session must end, because incremental responses omit idle partitions. */
    boolean takeNeedsFullFetch() {
        boolean needed = needsFullFetch;
        if (needed) {
            needsFullFetch = false;
        }
        return needed;
    }
}
