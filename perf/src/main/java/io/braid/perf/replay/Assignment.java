package io.braid.perf.replay;

import io.braid.perf.measure.Wait;
import io.braid.perf.wire.Api;
import io.braid.perf.wire.Connection;
import io.braid.perf.wire.Requests;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * The partitions that one connection writes or reads, and the unmeasured requests for them. Immutable.
 *
 * @param partitions in ascending order
 */
record Assignment(InetSocketAddress leader, String topic, List<Integer> partitions) {
    private static final long RETRY_MS = 50;

    /** Divides the partitions of each leader among at most the given number of connections. */
    static List<Assignment> of(String topic, List<InetSocketAddress> leaders, int connections) {
        List<Assignment> all = new ArrayList<>();
        for (InetSocketAddress leader : new LinkedHashSet<>(leaders)) {
            List<Integer> led = IntStream.range(0, leaders.size())
                    .filter(i -> leaders.get(i).equals(leader))
                    .boxed()
                    .toList();
            int parts = Math.min(connections, led.size());
            for (int i = 0; i < parts; i++) {
                all.add(new Assignment(
                        leader, topic, led.subList(i * led.size() / parts, (i + 1) * led.size() / parts)));
            }
        }
        return all;
    }

    List<TopicPartition> topicPartitions() {
        return partitions.stream()
                .map(index -> new TopicPartition(topic, index))
                .toList();
    }

    /** Requests the end offsets, and returns them in an array that is indexed by partition. */
    long[] endOffsets() throws IOException {
        var request = Requests.listOffsets(topicPartitions(), ListOffsetsRequest.LATEST_TIMESTAMP);
        long[] offsets = new long[Collections.max(partitions) + 1];
        try (Connection connection = new Connection(leader)) {
            var response = connection.call(Api.LIST_OFFSETS, request);
            for (var partition : response.topics().get(0).partitions()) {
                requireSuccess(partition.partitionIndex(), partition.errorCode());
                offsets[partition.partitionIndex()] = partition.offset();
            }
        }
        return offsets;
    }

    /** Requests a producer id, and retries while the broker has none. */
    long newProducerId() throws IOException {
        InitProducerIdRequestData request = new InitProducerIdRequestData().setTransactionalId(null);
        try (Connection connection = new Connection(leader)) {
            var response = Wait.forResult(
                    Duration.ofMinutes(1),
                    RETRY_MS,
                    () -> connection.call(Api.INIT_PRODUCER_ID, request),
                    result -> !(Errors.forCode(result.errorCode()).exception() instanceof RetriableException));
            Errors.forCode(response.errorCode()).maybeThrow();
            return response.producerId();
        }
    }

    void requireSuccess(int partition, short errorCode) throws IOException {
        if (errorCode != Errors.NONE.code()) {
            throw new IOException("partition " + partition + " of " + topic + " returned " + Errors.forCode(errorCode));
        }
    }

    void requireOffset(int partition, long actual, long expected) throws IOException {
        if (actual != expected) {
            throw new IOException("partition " + partition + " of " + topic + " returned offset " + actual
                    + " instead of " + expected);
        }
    }
}
