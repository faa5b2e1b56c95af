package io.braid.perf.scaling;

import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Sample;
import io.braid.perf.wire.Api;
import io.braid.perf.wire.Connection;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Measures a full Metadata request and the length of the metadata log. Stateless; blocks. */
final class MetadataProbe {
    private static final Api<MetadataResponseData> METADATA = Api.of(ApiKeys.METADATA, 12, MetadataResponseData::new);
    private static final int TIMES = 3;

    private MetadataProbe() {}

    /**
     * Requests the metadata of all topics and adds {@code metadataBytes}, {@code metadataMs} (median) and
     * {@code partitionsDescribed}.
     */
    static void describe(InetSocketAddress broker, ResultLine line) throws IOException {
        List<Double> tookMs = new ArrayList<>();
        ByteBuffer response = null;
        try (Connection connection = new Connection(broker)) {
            for (int i = 0; i < TIMES; i++) {
                long startedNs = System.nanoTime();
                connection.send(
                        METADATA, new MetadataRequestData().setTopics(null).setAllowAutoTopicCreation(false));
                response = connection.receive(METADATA);
                tookMs.add((System.nanoTime() - startedNs) / 1e6);
            }
        }
        line.put("metadataBytes", response.remaining())
                .put("metadataMs", Sample.of(tookMs).orElseThrow().median());
        long described = METADATA.parse(response).topics().stream()
                .mapToLong(topic -> topic.partitions().size())
                .sum();
        line.put("partitionsDescribed", described);
    }

    /**
     * Returns the end offset of the metadata log: Raft entries for Braid, and records for Apache Kafka, which appends
     * two no-op records per second.
     *
     * @return the offset, or -1 if the request fails
     */
    static long logEnd(Admin admin) {
        try {
            var quorum = AdminCalls.get(admin.describeMetadataQuorum().quorumInfo());
            return quorum.voters().stream()
                    .filter(voter -> voter.replicaId() == quorum.leaderId())
                    .mapToLong(voter -> voter.logEndOffset())
                    .findFirst()
                    .orElse(-1);
        } catch (KafkaException e) {
            return -1;
        }
    }
}
