package io.braid.image;

import io.braid.image.config.RestoreSpec;
import java.util.HexFormat;
import org.apache.kafka.common.Uuid;

/**
 * A restore into a running cluster. The ids of its topics derive from its own, so topics need no restore state, and one
 * record makes all of them available.
 *
 * @param id a random number other than 0
 * @param point the name of the restore point
 * @param driver the broker that does the work
 * @param error the reason why the latest attempt failed, or ""
 */
public record Restore(
        long id, RestoreSpec spec, String point, int driver, Phase phase, RestoreProgress progress, String error) {
    /** Starts the names of the internal topics that hold restored records while the topics to be replaced are still in use. */
    public static final String STAGED = "__restore-";

    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    /** A restore never returns to an earlier phase. */
    public enum Phase {
        CREATING,
        COPYING,
        /** The staged topics are complete. The restore replaces the live topics with empty ones, and stores their offsets. */
        SWAPPING,
        /** The restore copies the staged records into the new topics, which does not require the object store. */
        FILLING,
        DONE,
        CANCELING,
        CANCELED
    }

    /** Returns the id as operators see it. */
    public String name() {
        return HexFormat.of().toHexDigits(id);
    }

    public boolean isRunning() {
        return phase != Phase.DONE && phase != Phase.CANCELED;
    }

    /** Returns whether the restore may have deleted a live topic, so it can no longer be undone. */
    public boolean isReplacing() {
        return phase == Phase.SWAPPING || phase == Phase.FILLING;
    }

    /** Returns the id for the restored copy of a topic. Its top bit is zero, so it never starts with '-'. */
    public Uuid idFor(TopicImage source) {
        return topicId(mix(mix(source.idMsb() ^ id) + source.idLsb()) >>> 1);
    }

    /** Maps the id of a restored topic to that of its staged topic, and the reverse. */
    public Uuid twinOf(Uuid topicId) {
        return topicId(topicId.getMostSignificantBits() ^ 1);
    }

    private Uuid topicId(long msb) {
        return new Uuid(msb, mix(msb) + id);
    }

    /** Returns the prefix of this restore's staged topics. The id of the topic to be replaced completes each name. */
    public String stagedPrefix() {
        return STAGED + name() + "-";
    }

    /** Returns whether this restore created the topic. */
    public boolean created(TopicImage topic) {
        return topic.idLsb() == mix(topic.idMsb()) + id;
    }

    private static long mix(long value) {
        long product = (value ^ (value >>> 32)) * MULTIPLIER;
        return product ^ (product >>> 29);
    }

    /** Returns whether this restore may write to a partition. */
    public boolean covers(TopicImage topic, int partition) {
        return partition >= 0 && partition < topic.partitionCount() && coversShard(topic, topic.shardOf(partition));
    }

    /** Returns whether this restore may write to the topic's partitions in a shard. */
    boolean coversShard(TopicImage topic, int shardId) {
        return spec.inPlace()
                ? topic.isWritable() && spec.scope().contains(topic.name()) && spec.hasShard(shardId)
                : !topic.isView() && created(topic);
    }

    public Restore with(Phase newPhase, RestoreProgress newProgress, String newError) {
        return new Restore(id, spec, point, driver, newPhase, newProgress, newError);
    }

    public Restore drivenBy(int broker) {
        return new Restore(id, spec, point, broker, phase, progress, "");
    }
}
