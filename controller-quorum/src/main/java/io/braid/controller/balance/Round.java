package io.braid.controller.balance;

import io.braid.controller.Command;
import io.braid.controller.MoveStep;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The result of one round of the automatic balancer.
 *
 * @param status the state before the moves, without decisions
 * @param shardMoves at most one move per shard
 */
public record Round(
        BalancerStatus status, List<Planned<Command.ShardMove>> shardMoves, List<Planned<MoveStep>> partitionMoves) {
    /** An item of a command, and its explanation. */
    public record Planned<T>(T item, Remedy remedy) {}

    public List<Remedy> remedies() {
        return Stream.concat(shardMoves.stream(), partitionMoves.stream())
                .map(Planned::remedy)
                .toList();
    }

    /** Returns the commands, whose items are in the order of {@link #remedies}. */
    public List<Command> commands() {
        List<Command> commands = new ArrayList<>();
        if (!shardMoves.isEmpty()) {
            commands.add(new Command.MoveShards(
                    shardMoves.stream().map(Planned::item).toList()));
        }
        if (!partitionMoves.isEmpty()) {
            commands.add(new Command.MovePartitions(
                    partitionMoves.stream().map(Planned::item).toList()));
        }
        return commands;
    }
}
