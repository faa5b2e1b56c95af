package io.braid.broker.queue.read;

/**
 * The settings under which a topic deletes records. Immutable.
 *
 * @param ms the time limit, or -1 for none
 * @param bytes the size limit per partition, or -1 for none
 * @param waits whether the time limit spares the records that a queue still needs
 */
public record QueueRetention(long ms, long bytes, boolean compacts, boolean waits) {
    public static final QueueRetention UNLIMITED = new QueueRetention(-1, -1, false, false);
}
