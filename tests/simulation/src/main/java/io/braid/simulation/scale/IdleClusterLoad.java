package io.braid.simulation.scale;

import io.braid.protocol.json.Fields;
import io.braid.quorum.message.BrokerHeartbeatRequest;
import io.braid.quorum.message.BrokerHeartbeatResponse;
import io.braid.quorum.message.FetchMetadataRequest;
import io.braid.quorum.message.FetchMetadataResponse;
import io.braid.quorum.message.VendorResponse.Leader;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;

/**
 * Computes the controller's load in an idle cluster: heartbeats every 500 ms and long polls that expire after 1.5 s.
 * Stateless.
 */
final class IdleClusterLoad {
    private static final double HEARTBEATS_PER_SECOND = 2;
    private static final double POLLS_PER_SECOND = 1 / 1.5;
    private static final Leader LEADER = new Leader(1, "controller-1.eu-west-1.kafka.example.net", 9_094);
    private static final long VERSION = 1_000_000_000L;

    private IdleClusterLoad() {}

    static Map<String, Object> of(ClusterSize size, Costs costs) {
        long heartbeat = bytes(WatchedTopics.encode(new BrokerHeartbeatRequest(
                                1, VERSION, VERSION, BrokerHeartbeatRequest.DesiredState.SERVE))
                        .remaining()
                + WatchedTopics.encode(new BrokerHeartbeatResponse(Errors.NONE, "", LEADER, false, VERSION))
                        .remaining());
        long poll = bytes(WatchedTopics.encode(new FetchMetadataRequest(1, VERSION, 1_500, 8 << 20))
                        .remaining()
                + WatchedTopics.encode(FetchMetadataResponse.of(List.of(), LEADER))
                        .remaining());
        double heartbeats = HEARTBEATS_PER_SECOND * size.brokers();
        double polls = POLLS_PER_SECOND * size.brokers();
        double cpuNs = heartbeats * (2 * costs.messageNs() + costs.heartbeatNs())
                + polls * (2 * costs.messageNs() + costs.feedNs());
        return Fields.of("heartbeatsPerSecond", heartbeats)
                .with("pollsPerSecond", ResultFields.rounded(polls))
                .with("bytesPerSecond", Math.round(heartbeats * heartbeat + polls * poll))
                .with("cpuSecondsPerSecond", ResultFields.rounded(cpuNs / 1e9));
    }

    private static long bytes(int ofBoth) {
        return ofBoth + 2L * LinkModel.HEADER_BYTES;
    }
}
