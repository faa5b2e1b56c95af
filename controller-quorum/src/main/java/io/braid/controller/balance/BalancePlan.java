package io.braid.controller.balance;

import io.braid.controller.Command.ShardMove;
import java.util.List;
import java.util.Map;

/**
 * A set of moves and its expected result.
 *
 * @param bytesToMove the bytes that brokers must copy
 * @param lowerBoundBytes the minimum that any plan must copy to reach the same balance or drain the same broker
 * @param before the current load of every registered broker, by id
 * @param after the loads after the moves
 * @param stuck one message for each shard that should move but cannot
 */
public record BalancePlan(
        List<ShardMove> moves,
        long bytesToMove,
        long lowerBoundBytes,
        Map<Integer, BrokerLoad> before,
        Map<Integer, BrokerLoad> after,
        List<String> stuck) {
    public BalancePlan {
        moves = List.copyOf(moves);
        before = Map.copyOf(before);
        after = Map.copyOf(after);
        stuck = List.copyOf(stuck);
    }
}
