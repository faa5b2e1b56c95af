package io.braid.broker.offset;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.offset.PartitionLookup.RequestedPartition;
import io.braid.broker.offset.ProducerDescriptions.Known;
import io.braid.log.read.PartitionProducers.Producer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ProducerDescriptionsTest {
    private final List<RequestedPartition<String>> requested = new ArrayList<>();
    private final Map<RequestedPartition<String>, Known> known = new HashMap<>();

    private RequestedPartition<String> request(String whyInvalid) {
        RequestedPartition<String> one = new RequestedPartition<>("topic", requested.size(), -1, whyInvalid);
        requested.add(one);
        return one;
    }

    private List<PartitionResponse> describe() {
        ProducerDescriptions descriptions = new ProducerDescriptions(requested, known);
        return requested.stream()
                .map(one -> descriptions.apply(one.partition()))
                .toList();
    }

    private static Errors error(PartitionResponse partition) {
        return Errors.forCode(partition.errorCode());
    }

    @Test
    void producersAreDescribedWithStartOfOpenTransaction() {
        known.put(
                request(""),
                max -> List.of(new Producer(6, (short) 0, 3, 900, -1), new Producer(5, (short) 2, 17, 1000, 40)));

        PartitionResponse partition = describe().get(0);

        assertThat(error(partition)).isEqualTo(Errors.NONE);
        assertThat(partition.activeProducers())
                .containsExactly(
                        new ProducerState()
                                .setProducerId(6)
                                .setProducerEpoch(0)
                                .setLastSequence(3)
                                .setLastTimestamp(900)
                                .setCoordinatorEpoch(-1)
                                .setCurrentTxnStartOffset(-1),
                        new ProducerState()
                                .setProducerId(5)
                                .setProducerEpoch(2)
                                .setLastSequence(17)
                                .setLastTimestamp(1000)
                                .setCoordinatorEpoch(-1)
                                .setCurrentTxnStartOffset(40));
    }

    @Test
    void eachPartitionHasItsOwnError() {
        request("the name has a blank");
        request("").error = Errors.NOT_LEADER_OR_FOLLOWER;
        request("");
        known.put(request(""), max -> {
            throw new IOException("the disk has gone");
        });

        List<PartitionResponse> partitions = describe();

        assertThat(partitions)
                .extracting(ProducerDescriptionsTest::error)
                .containsExactly(
                        Errors.INVALID_TOPIC_EXCEPTION,
                        Errors.NOT_LEADER_OR_FOLLOWER,
                        Errors.NONE,
                        Errors.KAFKA_STORAGE_ERROR);
        assertThat(partitions.get(0).errorMessage()).isEqualTo("the name has a blank");
    }

    @Test
    void fullResponseRejectsRemainingPartitions() {
        Producer producer = new Producer(5, (short) 2, 17, 1000, 40);
        int full = ProducerDescriptions.MAX_PER_RESPONSE / ProducerDescriptions.MAX_PER_PARTITION;
        for (int i = 0; i <= full; i++) {
            known.put(request(""), max -> Collections.nCopies(max, producer));
        }

        List<PartitionResponse> partitions = describe();

        assertThat(partitions.subList(0, full))
                .allMatch(p -> p.activeProducers().size() == ProducerDescriptions.MAX_PER_PARTITION);
        assertThat(error(partitions.get(full))).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(partitions.get(full).errorMessage()).contains("100000 producers", "fewer partitions");
    }
}
