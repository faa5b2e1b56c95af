package io.braid.client.routing;

import java.util.Optional;

/** The true leaders of shards, which a {@link RoutingTable} hides behind a gateway. Scans group their shards by them. Stateless. */
public final class ShardLeaders {
    private ShardLeaders() {}

    /** Returns whether the table's only broker is a gateway that serves the metadata watch. */
    public static boolean areBehindGateway(RoutingTable table) {
        return table.throughGateway();
    }

    /** Returns a leader with the address through which the client reaches it. */
    public static Optional<BrokerNode> node(RoutingTable table, int leader) {
        return table.throughGateway() && leader != ShardTable.NONE
                ? table.brokers().values().stream()
                        .findFirst()
                        .map(gateway -> new BrokerNode(leader, gateway.host(), gateway.port(), ""))
                : Optional.ofNullable(table.brokers().get(leader));
    }
}
