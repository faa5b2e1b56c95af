package io.braid.simulation.queues;

import io.braid.broker.operator.DescribeQueuesRequest;
import io.braid.broker.operator.DescribeQueuesResponse;
import io.braid.broker.operator.ListQueuesRequest;
import io.braid.broker.operator.ListQueuesResponse;
import io.braid.broker.operator.OperatorResponse;
import io.braid.broker.operator.RedriveQueuesRequest;
import io.braid.broker.operator.RedriveQueuesResponse;
import io.braid.broker.share.QueueReport;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.cluster.Requests;
import io.braid.simulation.ledger.TopicHistory;
import io.braid.simulation.ledger.Write;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Administers share groups, and checks the responses. */
final class QueueOperator extends Actor {
    private static final String COMPLETE = "a command that succeeds has done everything";

    private final Requests requests = new Requests();

    private final DeliveryOracle deliveries;

    QueueOperator(Cluster cluster, DeliveryOracle deliveries) {
        super(cluster);
        this.deliveries = deliveries;
    }

    boolean configure(QueueGroup group, Map<String, String> settings) throws InterruptedException {
        settings.forEach(group::beforeChange);
        var resource = new ConfigResource(ConfigResource.Type.GROUP, group.name);
        return cluster.changes().configure(resource, settings, AlterConfigOp.OpType.SET);
    }

    void inspect(QueueGroup group, SeededRandom random) throws InterruptedException {
        Admin admin = cluster.admin();
        switch (random.below(4)) {
            case 0 ->
                world.succeeds(
                        "describe " + group.name,
                        admin.describeShareGroups(List.of(group.name)).all());
            case 1 ->
                world.succeeds(
                        "list the offsets of " + group.name,
                        admin.listShareGroupOffsets(Map.of(group.name, new ListShareGroupOffsetsSpec()))
                                .all());
            case 2 -> send(new ListQueuesRequest("", "", 1 + random.below(5)), ListQueuesResponse.class, random);
            default -> describe(group, random);
        }
    }

    /** Returns a complete report, after checking that no queue's start offset has passed an unfinished record. */
    Optional<QueueReport> describe(QueueGroup group, SeededRandom random) throws InterruptedException {
        return describe(group, random.pick(cluster.machines));
    }

    private Optional<QueueReport> describe(QueueGroup group, Machine machine) throws InterruptedException {
        Optional<QueueReport> report = send(
                        new DescribeQueuesRequest(group.name, "", DescribeQueuesRequest.MAX_LIMIT),
                        DescribeQueuesResponse.class,
                        machine)
                .map(DescribeQueuesResponse::report);
        for (QueueReport.Partition queue : report.orElse(QueueReport.EMPTY).partitions()) {
            group.sources.stream()
                    .filter(topic -> topic.name.equals(queue.topic()))
                    .flatMap(topic -> topic.stored(queue.partition()).headMap(queue.startOffset()).values().stream())
                    .forEach(write -> world.check(
                            !group.isOwed(write) || group.mayBeFinished(write),
                            "a queue skips no record",
                            () -> group.name + " skipped " + write));
        }
        return report.filter(found -> found.incomplete().isEmpty());
    }

    void redrive(QueueGroup group, SeededRandom random) throws InterruptedException {
        send(
                        new RedriveQueuesRequest(group.name, random.oneIn(3) ? random.pick(group.subscription) : ""),
                        RedriveQueuesResponse.class,
                        random)
                .ifPresent(response -> group.redriven += response.records());
    }

    /** Runs a new group briefly, resets one of its queues, and deletes it. */
    void resetAndDelete(QueueGroup group, SeededRandom random) throws Exception {
        int partitionsBefore = group.sources.get(0).partitions;
        QueueWorker worker = new QueueWorker(cluster, group, true);
        worker.start();
        Thread.sleep(random.between(1, 3_000));
        worker.close();

        Admin admin = cluster.admin();
        TopicHistory topic = random.pick(group.sources);
        TopicPartition partition = new TopicPartition(topic.name, random.below(topic.partitions));
        List<Write> stored = List.copyOf(topic.stored(partition.partition()).values());
        Optional<Write> first = stored.isEmpty() ? Optional.empty() : Optional.of(random.pick(stored));
        long offset = first.map(Write::offset).orElse(0L);
        if (!world.succeeds(
                "reset " + group.name,
                admin.alterShareGroupOffsets(group.name, Map.of(partition, offset))
                        .all())) {
            return;
        }
        world.tally.count("queues reset");
        var listed = admin.listShareGroupOffsets(
                        Map.of(group.name, new ListShareGroupOffsetsSpec().topicPartitions(List.of(partition))))
                .partitionsToOffsetInfo(group.name);
        if (world.succeeds("list the offsets of " + group.name, listed)
                && first.filter(Write::isOwed).isPresent()
                && listed.get().containsKey(partition)) {
            var found = listed.get().get(partition);
            world.check(
                    found != null && found.startOffset() == offset,
                    COMPLETE,
                    () -> group.name + " was reset to " + first.get() + ", but is at " + found);
        }
        long deletedMs = world.nowMs();
        if (world.succeeds(
                "delete " + group.name,
                random.oneIn(2)
                        ? admin.deleteShareGroups(List.of(group.name)).all()
                        : admin.deleteShareGroupOffsets(group.name, Set.copyOf(group.subscription))
                                .all())) {
            world.tally.count("queues deleted");
            // A replaced leader that has not heard of the change still describes its old queues.
            long version = cluster.image().version();
            List<Machine> current = cluster.machines.stream()
                    .filter(machine -> machine.imageInUse()
                            .filter(image -> image.version() >= version)
                            .isPresent())
                    .toList();
            if (current.isEmpty()) {
                return;
            }
            // A leader with old metadata still lists added partitions at 0, and a delayed fetch creates a new queue.
            describe(group, random.pick(current))
                    .ifPresent(left -> world.check(
                            left.partitions().stream()
                                    .allMatch(queue -> (queue.partition() >= partitionsBefore
                                                    && queue.startOffset() == 0)
                                            || deliveries.fetchedMs(group.name, queue.partition()) >= deletedMs),
                            COMPLETE,
                            () -> group.name + " was deleted, but has " + left));
        }
    }

    private <R extends OperatorResponse> Optional<R> send(ApiMessage request, Class<R> type, SeededRandom random)
            throws InterruptedException {
        return send(request, type, random.pick(cluster.machines));
    }

    private <R extends OperatorResponse> Optional<R> send(ApiMessage request, Class<R> type, Machine machine)
            throws InterruptedException {
        return requests.send(machine, request, type).filter(response -> response.error() == Errors.NONE);
    }
}
