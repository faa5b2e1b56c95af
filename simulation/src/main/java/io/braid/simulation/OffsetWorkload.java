package io.braid.simulation;

import io.braid.broker.group.RequestInfo;
import io.braid.broker.transaction.coordinator.TransactionCoordinator.Producer;
import io.braid.controller.NewTopic;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.Errors;

/**
 * Commits offsets in transactions through the production group coordinator, and reads them back. Each transactional id
 * has a group of the same name, and commits the number of the transaction as the offset. {@link OffsetOracle} checks
 * the results.
 */
final class OffsetWorkload implements Workload {
    static final String TOPIC = Topic.GROUP_METADATA_TOPIC_NAME;

    private static final RequestInfo FETCH = new RequestInfo("simulation", "/client", (short) 9);
    private static final RequestInfo ANNOUNCED_COMMIT = new RequestInfo("simulation", "/client", (short) 4);
    private static final RequestInfo COMMIT = new RequestInfo("simulation", "/client", (short) 5);

    private final SimCluster cluster;
    private final OffsetOracle oracle;
    private final Set<String> groups = new HashSet<>();

    OffsetWorkload(SimCluster cluster) {
        this.cluster = cluster;
        this.oracle = new OffsetOracle(cluster);
    }

    /** Does nothing, because each group starts to fetch its offset after its first commit. */
    @Override
    public void start() {}

    @Override
    public List<NewTopic> topics() {
        return List.of(cluster.internalTopic(TOPIC));
    }

    @Override
    public List<String> missing() {
        return oracle.missing();
    }

    /** Sends one TxnOffsetCommit request, and reports its result or REQUEST_TIMED_OUT. */
    void commit(SimClient client, TransactionalId id, Producer producer, int transaction, Consumer<Errors> onResult) {
        String group = id.name();
        if (groups.add(group)) {
            fetchLater(client, group);
        }
        TxnOffsetCommitRequestData request = new TxnOffsetCommitRequestData()
                .setTransactionalId(id.name())
                .setGroupId(group)
                .setProducerId(producer.id())
                .setProducerEpoch(producer.epoch())
                .setTopics(List.of(new TxnOffsetCommitRequestTopic()
                        .setName(SimCluster.TOPIC)
                        .setPartitions(
                                List.of(new TxnOffsetCommitRequestPartition().setCommittedOffset(transaction)))));
        client.<Errors>coordinate(
                TOPIC,
                group,
                (broker, respond) -> {
                    var unused = broker.transactions()
                            .groups()
                            .commitInTransaction(request, id.epochs() ? COMMIT : ANNOUNCED_COMMIT, topic -> true)
                            .whenComplete((response, thrown) -> respond.accept(
                                    thrown != null
                                            ? SimBroker.errorOf(thrown)
                                            : Errors.forCode(response.topics()
                                                    .get(0)
                                                    .partitions()
                                                    .get(0)
                                                    .errorCode())));
                },
                error -> {
                    if (error == Errors.NONE) {
                        oracle.onAdded(group, transaction);
                    }
                    onResult.accept(error);
                },
                () -> onResult.accept(Errors.REQUEST_TIMED_OUT));
    }

    private void fetchLater(SimClient client, String group) {
        client.after(
                cluster.chance.between(50, 600),
                () -> client.<Boolean>coordinate(
                        TOPIC,
                        group,
                        (broker, respond) -> fetch(broker, group, respond),
                        served -> {
                            if (!served) {
                                client.refresh();
                            }
                            fetchLater(client, group);
                        },
                        () -> {
                            client.refresh();
                            fetchLater(client, group);
                        }));
    }

    private void fetch(SimBroker broker, String group, Consumer<Boolean> respond) {
        long expected = oracle.newestCommitted(group);
        OffsetFetchRequestGroup request = new OffsetFetchRequestGroup()
                .setGroupId(group)
                .setTopics(List.of(
                        new OffsetFetchRequestTopics().setName(SimCluster.TOPIC).setPartitionIndexes(List.of(0))));
        var unused = broker.transactions()
                .groups()
                .fetch(request, FETCH, topic -> true, true)
                .whenComplete((response, thrown) -> cluster.timeline.guarded(() -> {
                    if (thrown == null) {
                        OffsetFetchResponsePartitions result =
                                response.topics().get(0).partitions().get(0);
                        if (result.errorCode() == Errors.NONE.code()) {
                            oracle.onFetched(broker, group, expected, result.committedOffset());
                        }
                    }
                    respond.accept(thrown == null);
                }));
    }
}
