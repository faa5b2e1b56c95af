package io.braid.cli.brokers;

import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.ShardView;
import io.braid.image.BrokerImage;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.json.Fields;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Builds the output line for a broker. */
final class BrokerLines {
    private final ShardView view;
    private final List<Integer> unreachable;

    /** An active controller fences failed brokers, so its verdict applies even if this machine cannot reach a broker. */
    BrokerLines(OperatorClient client, ShardView view) {
        this.view = view;
        List<Integer> silent = view.silentBrokers();
        unreachable = silent.isEmpty() || client.quorum().leader() >= 0 ? List.of() : silent;
    }

    Map<String, Object> of(BrokerImage broker) {
        int id = broker.id();
        List<ShardImage> held = view.image().shards().stream()
                .filter(shard -> shard.replicas().contains(id))
                .toList();
        return Fields.of("broker", id)
                .with("state", broker.fenced() ? "fenced" : unreachable.contains(id) ? "unreachable" : "running")
                .with("cordoned", broker.cordoned())
                .with("rack", broker.rack().orElse("-"))
                .with("shards", held.size())
                .with("leads", count(held, shard -> shard.leader() == id))
                .with("not-in-sync", count(held, shard -> !shard.isr().contains(id)))
                .with("moving", count(held, ShardImage::moving))
                .with("bytes", held.stream().mapToLong(view::bytes).sum());
    }

    private static long count(List<ShardImage> shards, Predicate<ShardImage> which) {
        return shards.stream().filter(which).count();
    }
}
