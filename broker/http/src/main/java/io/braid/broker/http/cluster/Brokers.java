package io.braid.broker.http.cluster;

import com.fasterxml.jackson.core.JsonGenerator;
import io.braid.broker.peer.ReplicationApis;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.Endpoint;
import io.braid.image.ShardImage;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Writes the brokers of a cluster as JSON. Stateless. */
final class Brokers {
    private Brokers() {}

    static void write(JsonGenerator out, ClusterImage image, Map<Integer, Disk> disks) throws IOException {
        Map<Integer, Integer> led = new HashMap<>();
        Map<Integer, Integer> held = new HashMap<>();
        for (ShardImage shard : image.shards()) {
            led.merge(shard.leader(), 1, Integer::sum);
            shard.replicas().forEach(broker -> held.merge(broker, 1, Integer::sum));
        }
        out.writeArrayFieldStart("brokers");
        for (BrokerImage broker : image.brokers()) {
            out.writeStartObject();
            out.writeNumberField("id", broker.id());
            Optional<Endpoint> endpoint = broker.endpoints().stream()
                    .filter(one -> !one.listener().equals(ReplicationApis.LISTENER))
                    .findFirst();
            if (endpoint.isPresent()) {
                out.writeStringField("host", endpoint.get().host());
                out.writeNumberField("port", endpoint.get().port());
            }
            if (broker.rack().isPresent()) {
                out.writeStringField("rack", broker.rack().get());
            }
            out.writeStringField("state", broker.fenced() ? "fenced" : broker.cordoned() ? "draining" : "up");
            out.writeNumberField("leads", led.getOrDefault(broker.id(), 0));
            out.writeNumberField("shards", held.getOrDefault(broker.id(), 0));
            Disk disk = disks.get(broker.id());
            if (disk != null && disk.totalBytes() > 0) {
                out.writeNumberField("diskUsed", disk.totalBytes() - disk.usableBytes());
                out.writeNumberField("diskTotal", disk.totalBytes());
            }
            out.writeEndObject();
        }
        out.writeEndArray();
    }
}
