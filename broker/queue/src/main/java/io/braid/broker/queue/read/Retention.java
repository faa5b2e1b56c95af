package io.braid.broker.queue.read;

/**
 * The settings under which a topic deletes records. Immutable.
 *
 * @param ms the time limit, or -1 for none
 * @param bytes the size limit per partition, or -1 for none
 */
public record Retention(long ms, long bytes, boolean compacts) {
    public static final Retention UNLIMITED = new Retention(-1, -1, false);
}
