package io.braid.broker.mirror.fetch;

import io.braid.broker.link.MirrorActivity;
import io.braid.broker.mirror.source.CopyFault;
import io.braid.image.ClusterImage;
import io.braid.image.ImageChanges;
import io.braid.image.MirrorLink;
import io.braid.image.TopicImage;
import io.braid.image.link.TopicMirror;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Counts the partitions that this broker leads and that have a fault in the metadata, so that a new leader reports them
 * without fetching. Pure; owned by the link's thread.
 */
final class StoppedPartitions {

    private static final int MAX_LISTED = 1_000;
    /** Counting reads every topic of a link that has a fault, so larger clusters count less often. */
    private static final int TOPICS_PER_MS = 200;

    private final int brokerId;
    private final List<MirrorActivity.Partition> listed = new ArrayList<>();
    private int count;
    private boolean stale = true;
    private long nextCountMs;

    StoppedPartitions(int brokerId) {
        this.brokerId = brokerId;
    }

    void onChanges(ImageChanges changes) {
        stale = stale
                || !changes.shardsChanged().isEmpty()
                || (count > 0 && changes.mirrorStatesChanged())
                || (count > 0
                        && !(changes.topicsChanged().isEmpty()
                                && changes.topicsDeleted().isEmpty()))
                || changes.topicsChanged().stream().anyMatch(StoppedPartitions::hasFaults);
    }

    void update(ClusterImage image, MirrorLink link, long nowMs) {
        if (!stale || nowMs < nextCountMs) {
            return;
        }
        stale = false;
        nextCountMs = nowMs + image.topicCount() / TOPICS_PER_MS;
        count = 0;
        listed.clear();
        image.topicsWithShape(shape -> hasFaults(shape) && link.mirrors(shape)).forEach(topic -> add(image, topic));
    }

    private static boolean hasFaults(TopicImage topic) {
        return topic.mirror().filter(mirror -> !mirror.faults().isEmpty()).isPresent();
    }

    private void add(ClusterImage image, TopicImage topic) {
        TopicMirror mirror = topic.mirror().orElseThrow();
        IntStream.range(0, topic.partitionCount())
                .filter(index -> image.shardOf(topic, index).leader() == brokerId)
                .forEach(index -> mirror.fault(index).ifPresent(label -> {
                    if (count++ < MAX_LISTED) {
                        CopyFault fault = CopyFault.ofLabel(label).orElse(CopyFault.INVALID_BATCH);
                        listed.add(new MirrorActivity.Partition(
                                topic.name(), index, -1, -1, 0, fault.label(), fault.message()));
                    }
                }));
    }

    int count() {
        return count;
    }

    List<MirrorActivity.Partition> listed() {
        return listed;
    }
}
