package io.braid.image;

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
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    /** A restore never returns to an earlier phase. The order is persisted. */
    public enum Phase {
        CREATING,
        COPYING,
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

    /** Returns the id for the restored copy of a topic. Its top bit is zero, so it never starts with '-'. */
    public Uuid idFor(TopicImage source) {
        long msb = mix(mix(source.idMsb() ^ id) + source.idLsb()) >>> 1;
        return new Uuid(msb, mix(msb) + id);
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
        if (partition < 0 || partition >= topic.partitionCount() || !topic.isWritable()) {
            return false;
        }
        return spec.inPlace()
                ? spec.scope().contains(topic.name()) && spec.hasShard(topic.shardOf(partition))
                : created(topic);
    }

    public Restore with(Phase newPhase, RestoreProgress newProgress, String newError) {
        return new Restore(id, spec, point, driver, newPhase, newProgress, newError);
    }

    public Restore drivenBy(int broker) {
        return new Restore(id, spec, point, broker, phase, progress, "");
    }
}
