package io.braid.client.producer;

import io.braid.client.ClusterClient;
import io.braid.client.network.Alarm;
import io.braid.client.network.BrokerLink;
import io.braid.client.routing.RoutingTable;
import java.util.List;
import org.agrona.collections.Int2IntCounterMap;

/**
 * Looks for new leaders while a broker does not respond. The metadata watch may be connected to the same silent machine, and
 * a producer that writes to no other broker would then wait for a timeout. Owned by the event loop.
 */
final class StalledRequests {
    private static final long STALL_NS = 1_000_000_000;

    /** The pause between two queries is this fraction of the stall. */
    private static final int PAUSE_DIVISOR = 5;

    private final ClusterClient cluster;
    private final Alarm alarm;
    private final Int2IntCounterMap byBroker = new Int2IntCounterMap(0);
    private long progressNs;
    private int inFlight;
    private int queries;
    private boolean armed;

    StalledRequests(ClusterClient cluster) {
        this.cluster = cluster;
        this.alarm = new Alarm(cluster.eventLoop(), this::check);
    }

    void onSent(int broker, long nowNs) {
        byBroker.incrementAndGet(broker);
        if (inFlight++ == 0) {
            progressNs = nowNs;
        }
        if (!armed) {
            armed = true;
            alarm.at(nowNs + STALL_NS);
        }
    }

    /** Any broker's response counts as progress, because it carries the metadata version. */
    void onCompleted(int broker, long nowNs) {
        byBroker.decrementAndGet(broker);
        inFlight--;
        progressNs = nowNs;
    }

    private void check() {
        armed = inFlight > 0;
        if (!armed) {
            return;
        }
        long nowNs = System.nanoTime();
        long stalledNs = nowNs - progressNs;
        if (stalledNs >= STALL_NS && cluster.watching()) {
            queryIdleBroker(nowNs);
        }
        alarm.at(stalledNs < STALL_NS ? progressNs + STALL_NS : nowNs + stalledNs / PAUSE_DIVISOR);
    }

    private void queryIdleBroker(long nowNs) {
        RoutingTable table = cluster.routing();
        List<Integer> idle = table.brokers().keySet().stream()
                .filter(id -> byBroker.get(id) == 0)
                .sorted()
                .toList();
        if (!idle.isEmpty()) {
            // Each broker gets two turns, because the first may only open the connection.
            cluster.link(idle.get(Math.floorMod(queries++ / 2, idle.size())), nowNs)
                    .filter(BrokerLink::ready)
                    .ifPresent(link -> cluster.seen(link, table.version() + 1));
        }
    }

    void close() {
        alarm.cancel();
    }
}
