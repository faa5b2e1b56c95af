package io.braid.quorum;

import io.braid.quorum.message.BrokerHeartbeatRequest;
import io.braid.quorum.message.LinkReport;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The link report in each broker's latest heartbeat. Pure; owned by the controller thread. */
final class RelayedLinks {
    private record Received(LinkReport report, long atNs) {}

    private final long maxAgeNs;
    private final Map<Integer, Received> latest = new TreeMap<>();

    RelayedLinks(long maxAgeNs) {
        this.maxAgeNs = maxAgeNs;
    }

    void onHeartbeat(BrokerHeartbeatRequest heartbeat, long nowNs) {
        if (heartbeat.links().isEmpty()) {
            latest.remove(heartbeat.brokerId());
        } else {
            latest.put(heartbeat.brokerId(), new Received(heartbeat.links().get(0), nowNs));
        }
        latest.values().removeIf(received -> nowNs - received.atNs() > maxAgeNs);
    }

    boolean hasReport(int brokerId) {
        return latest.containsKey(brokerId);
    }

    List<LinkReport> reports() {
        return latest.isEmpty()
                ? List.of()
                : latest.values().stream().map(Received::report).toList();
    }
}
