package io.braid.controller.balance;

/**
 * The load of a broker in a layout.
 *
 * @param replicas the number of shard replicas
 * @param preferred the number of shards for which it is the preferred leader
 */
public record BrokerLoad(long bytes, double bytesPerSecond, int replicas, int preferred) {
    static final BrokerLoad NONE = new BrokerLoad(0, 0, 0, 0);

    BrokerLoad plus(ShardLoad load, boolean leads) {
        return new BrokerLoad(
                bytes + load.bytes(),
                bytesPerSecond + load.bytesPerSecond(),
                replicas + 1,
                preferred + (leads ? 1 : 0));
    }
}
