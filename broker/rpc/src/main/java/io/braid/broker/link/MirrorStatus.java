package io.braid.broker.link;

import io.braid.image.link.Promotion;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The status of a link in the entire cluster. It never contains the source's client settings.
 *
 * @param prefixes empty for all topics
 * @param bytesPerSecond the rate limit, or 0 for none
 * @param driver the broker that discovers topics, syncs offsets and advances promotions, or -1
 * @param promotions the promotions in progress and the latest completed ones, oldest first
 * @param activity the combined reports of all brokers
 */
public record MirrorStatus(
        String name,
        String bootstrapServers,
        String sourceClusterId,
        List<String> prefixes,
        long bytesPerSecond,
        State state,
        int driver,
        TopicCounts topics,
        List<Promotion> promotions,
        MirrorActivity activity) {
    public MirrorStatus {
        prefixes = List.copyOf(prefixes);
        promotions = List.copyOf(promotions);
    }

    /** The state of a link as a whole. */
    public enum State {
        MIRRORING,
        PAUSED,
        /** A promotion is in progress. */
        PROMOTING,
        /** Every prefix is promoted, so the link can be deleted. */
        PROMOTED;

        /** Returns the name for output, such as "paused". */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The number of the link's topics in each state.
     *
     * @param partitions the partitions of the topics that are not promoted
     */
    public record TopicCounts(int mirroring, int promoting, int stopping, int promoted, long partitions) {
        public int total() {
            return mirroring + promoting + stopping + promoted;
        }
    }

    public Optional<Promotion> promotion(long id) {
        return promotions.stream().filter(promotion -> promotion.id() == id).findFirst();
    }

    /** Returns the reasons why this cluster may lack something that the source has; none for a complete copy. */
    public List<String> problems() {
        if (state == State.PROMOTED) {
            return activity.errors();
        }
        MirrorActivity.Totals totals = activity.totals();
        MirrorActivity.Driver synced = activity.driver().orElse(MirrorActivity.Driver.SILENT);
        List<String> problems = new ArrayList<>(activity.errors());
        if (state == State.PAUSED) {
            problems.add("the link is paused");
        }
        if (totals.stoppedPartitions() > 0) {
            problems.add("stopped partitions: " + totals.stoppedPartitions());
        }
        if (totals.failingPartitions() > 0) {
            problems.add("failing partitions: " + totals.failingPartitions());
        }
        if (totals.lagRecords() > 0) {
            problems.add("records that are not copied yet: " + totals.lagRecords());
        } else if (!totals.complete() || totals.lagMs() > 0 || topics.stopping() > 0) {
            problems.add("the lag of some partitions is unknown");
        }
        if (synced.topicsSyncedMs() < 0 || synced.offsetsSyncedMs() < 0) {
            problems.add("the topics and group offsets have not been synced yet");
        }
        return problems;
    }
}
