package io.braid.controller.balance;

/**
 * The load of one replica of a shard.
 *
 * @param bytes the size of its log
 * @param bytesPerSecond its write rate
 */
public record ShardLoad(long bytes, double bytesPerSecond) {
    /** The load of a shard that has no statistics because it has no log. */
    public static final ShardLoad NONE = new ShardLoad(0, 0);
}
