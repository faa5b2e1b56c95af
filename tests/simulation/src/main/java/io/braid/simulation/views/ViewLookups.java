package io.braid.simulation.views;

import io.braid.broker.operations.PartitionOperations;
import io.braid.image.TopicImage;
import io.braid.protocol.ViewQuery;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.kernel.SimProcess;
import io.braid.simulation.views.ViewOracle.Sighting;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Looks up a view's offsets by position, time and number of records. */
record ViewLookups(Cluster cluster, ViewOracle oracle) {
    /** Checks the results that hold during faults. */
    void lookUp(SeededRandom random) throws InterruptedException {
        TopicPartition partition = random.pick(cluster.topics.partitions(ViewWorkload.VIEW));
        IsolationLevel isolation = random.pick(List.of(IsolationLevel.values()));
        long timestamp = SimProcess.current().clock().wallMs() - random.between(0, 20_000);
        long found = request(partition, isolation, query -> query.setTimestamp(timestamp))
                .offset();
        oracle.checkSkipped(partition.partition(), 0, Math.max(0, found), timestamp);
        ViewQuery shift = ViewQuery.shift(Math.max(0, found), random.between(-50, 50));
        long shifted = request(partition, isolation, shift::addTo).offset();
        request(partition, isolation, ViewQuery.count(Math.max(0, shifted))::addTo);
    }

    /** Describes the lookups that disagree with the records of an idle partition. */
    List<String> differences(TopicPartition partition, List<Sighting> records, SeededRandom random)
            throws InterruptedException {
        List<String> differences = new ArrayList<>();
        long start = request(partition, query -> query.setTimestamp(ListOffsetsRequest.EARLIEST_TIMESTAMP))
                .offset();
        cluster.world.check(start <= 0, "a view starts at offset 0", () -> partition + " starts at " + start);
        if (records.isEmpty()) {
            return differences;
        }
        int index = random.below(records.size());
        Sighting chosen = records.get(index);
        long remaining = (long) records.size() - index;
        List<Long> expected = List.of(
                remaining,
                chosen.offset(),
                records.stream()
                        .filter(record -> record.timestamp() >= chosen.timestamp())
                        .findFirst()
                        .orElseThrow()
                        .offset(),
                records.stream().mapToLong(Sighting::timestamp).max().orElseThrow());
        List<Long> found = List.of(
                ViewQuery.recordsIn(request(partition, ViewQuery.count(chosen.offset())::addTo))
                        .orElse(-1),
                request(partition, ViewQuery.shift(Long.MAX_VALUE, -remaining)::addTo)
                        .offset(),
                request(partition, query -> query.setTimestamp(chosen.timestamp()))
                        .offset(),
                request(partition, query -> query.setTimestamp(ListOffsetsRequest.MAX_TIMESTAMP))
                        .timestamp());
        if (!found.equals(expected)) {
            differences.add("the lag, shifted offset, offset by time and maximum timestamp at " + chosen + " to be "
                    + expected + " instead of " + found);
        }
        return differences;
    }

    private ListOffsetsPartitionResponse request(TopicPartition partition, Consumer<ListOffsetsPartition> query)
            throws InterruptedException {
        return request(partition, IsolationLevel.READ_UNCOMMITTED, query);
    }

    /** Returns the offset -1 if the request fails. */
    private ListOffsetsPartitionResponse request(
            TopicPartition partition, IsolationLevel isolation, Consumer<ListOffsetsPartition> query)
            throws InterruptedException {
        TopicImage view = cluster.image().topic(partition.topic()).orElseThrow();
        var response = new PartitionOperations(cluster.topics.leaderOf(view, partition.partition()))
                .offsets(
                        List.of(partition),
                        isolation,
                        (unused, data) -> query.accept(data.setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP)));
        return cluster.world.succeeds("look up " + partition, response)
                ? response.join().get(partition)
                : new ListOffsetsPartitionResponse();
    }
}
