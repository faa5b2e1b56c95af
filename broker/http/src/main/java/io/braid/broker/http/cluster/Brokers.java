package io.braid.broker.http.cluster;

import io.braid.broker.operator.DescribeHealthResponse;
import io.braid.broker.peer.ReplicationApis;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.Endpoint;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.json.Fields;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/** Describes the brokers of a cluster. Stateless. */
final class Brokers {
    private Brokers() {}

    static Stream<Fields> fields(
            ClusterImage image, Map<Integer, Disk> disks, Map<Integer, DescribeHealthResponse> reports) {
        Map<Integer, Integer> led = new HashMap<>();
        Map<Integer, Integer> held = new HashMap<>();
        for (ShardImage shard : image.shards()) {
            led.merge(shard.leader(), 1, Integer::sum);
            shard.replicas().forEach(broker -> held.merge(broker, 1, Integer::sum));
        }
        return image.brokers().stream().map(broker -> {
            Optional<Endpoint> endpoint = broker.endpoints().stream()
                    .filter(one -> !one.listener().equals(ReplicationApis.LISTENER))
                    .findFirst();
            Optional<Disk> disk = Optional.ofNullable(disks.get(broker.id())).filter(one -> one.totalBytes() > 0);
            return Fields.of("id", broker.id())
                    .with("host", endpoint.map(Endpoint::host))
                    .with("port", endpoint.map(Endpoint::port))
                    .with("rack", broker.rack())
                    .with("state", state(broker, reports.get(broker.id())))
                    .with("leads", led.getOrDefault(broker.id(), 0))
                    .with("shards", held.getOrDefault(broker.id(), 0))
                    .with("diskUsed", disk.map(one -> one.totalBytes() - one.usableBytes()))
                    .with("diskTotal", disk.map(Disk::totalBytes))
                    .with(
                            "diskPercent",
                            Optional.ofNullable(reports.get(broker.id()))
                                    .map(DescribeHealthResponse::diskPercent)
                                    .filter(percent -> percent >= 0));
        });
    }

    /** Only an active controller fences a failed broker. The report is null if the broker was not queried. */
    private static String state(BrokerImage broker, DescribeHealthResponse report) {
        if (broker.fenced()) {
            return "fenced";
        }
        if (report != null && report.error() != Errors.NONE) {
            return "unreachable";
        }
        return broker.cordoned() ? "draining" : "up";
    }
}
