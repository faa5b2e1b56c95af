package io.braid.chaos.cluster;

import io.braid.perf.measure.Commands;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Moves shards with {@code bin/braid shards move}, if that command exists. If every node holds a replica, a move
 * changes only the preferred leader; otherwise it may copy data. Used by one thread.
 */
public final class ShardMoves {
    private static final Pattern SHARD = Pattern.compile("\"shard\":\\s*(\\d+)");

    private final BraidMachines cluster;
    private final int replicas;
    private Boolean available;

    /** Creates a mover for shards whose replication factor is {@code replicas}. */
    public ShardMoves(BraidMachines cluster, int replicas) {
        this.cluster = cluster;
        this.replicas = replicas;
    }

    /** Whether {@code bin/braid shards move} exists. The result is cached. */
    public boolean available() throws IOException, InterruptedException {
        if (available == null) {
            available = cluster.braid(List.of("shards", "move", "--help")).ok();
        }
        return available;
    }

    /**
     * Starts moving one shard, without waiting for completion.
     *
     * @param chance a random number that selects the shard and its targets
     * @return a description of the move
     */
    public String moveOne(int chance) throws IOException, InterruptedException {
        Commands.Outcome list = cluster.operate(List.of("shards", "list", "--json"));
        List<String> shards = new ArrayList<>();
        Matcher matcher = SHARD.matcher(list.output());
        while (matcher.find()) {
            shards.add(matcher.group(1));
        }
        if (shards.isEmpty()) {
            return "skipping move: cannot list shards: " + list.output();
        }
        String shard = shards.get(chance % shards.size());
        String to = targets(chance);
        Commands.Outcome outcome = cluster.operate(List.of("shards", "move", shard, "--to", to));
        return "moving shard " + shard + " to " + to + (outcome.ok() ? "" : ": " + outcome.output());
    }

    private String targets(int chance) {
        List<Integer> nodes = IntStream.rangeClosed(1, cluster.size()).boxed().collect(Collectors.toList());
        Collections.shuffle(nodes, new Random(chance));
        return nodes.stream().limit(replicas).map(String::valueOf).collect(Collectors.joining(","));
    }
}
