package io.braid.clients;

import io.braid.client.ClientConfig;
import io.braid.client.ClusterClient;
import io.braid.client.consumer.PartitionSet;
import io.braid.client.consumer.group.GroupConfig;
import io.braid.client.consumer.group.GroupMember;
import io.braid.client.consumer.group.MemberIdentity;
import io.braid.client.consumer.group.MemberState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** A group member without a consumer. Its listener records events and completes revocations. */
@SuppressWarnings("FutureReturnValueIgnored") // the nested future is unwrapped
final class TestMember implements GroupMember.Listener, AutoCloseable {
    private final ClusterClient cluster;
    private final GroupMember member;
    private final List<String> happened = new CopyOnWriteArrayList<>();
    private volatile PartitionSet owned = PartitionSet.EMPTY;
    private volatile Function<PartitionSet, CompletableFuture<Void>> whenRevoked =
            set -> CompletableFuture.completedFuture(null);
    private volatile KafkaException failed;

    TestMember(String bootstrap, GroupConfig config) {
        this.cluster = ClusterClient.open(ClientConfig.builder(bootstrap).build());
        this.member = request(client -> new GroupMember(client, config, this));
    }

    private <T> T request(Function<ClusterClient, T> question) {
        return CompletableFuture.supplyAsync(() -> question.apply(cluster), cluster.eventLoop())
                .join();
    }

    private void report(Consumer<GroupMember> description) {
        CompletableFuture.runAsync(() -> description.accept(member), cluster.eventLoop())
                .join();
    }

    TestMember join(String... topics) {
        report(group -> {
            group.subscribe(Set.of(topics));
            group.start();
        });
        return this;
    }

    TestMember joinMatching(String expression) {
        report(group -> {
            group.subscribe(expression);
            group.start();
        });
        return this;
    }

    void subscribe(String... topics) {
        report(group -> group.subscribe(Set.of(topics)));
    }

    void alive() {
        member.alive();
    }

    void onRevokeDo(Function<PartitionSet, CompletableFuture<Void>> action) {
        whenRevoked = action;
    }

    CompletableFuture<Void> commit(Map<TopicPartition, OffsetAndMetadata> offsets) {
        return CompletableFuture.supplyAsync(() -> member.commit(offsets), cluster.eventLoop())
                .thenCompose(f -> f);
    }

    CompletableFuture<Map<TopicPartition, OffsetAndMetadata>> committed(PartitionSet partitions) {
        return CompletableFuture.supplyAsync(() -> member.committed(partitions), cluster.eventLoop())
                .thenCompose(f -> f);
    }

    PartitionSet owned() {
        return owned;
    }

    /** Returns the owned partition numbers of a topic. */
    List<Integer> owned(String topic) {
        return owned.toTopicPartitions().stream()
                .filter(partition -> partition.topic().equals(topic))
                .map(TopicPartition::partition)
                .toList();
    }

    MemberState state() {
        return member.state();
    }

    MemberIdentity identity() {
        return member.identity();
    }

    /** Returns the listener's events in order: {@code +}, {@code -} or {@code lost}, followed by the partitions. */
    List<String> happened() {
        return happened;
    }

    KafkaException failed() {
        return failed;
    }

    void leave() {
        CompletableFuture.supplyAsync(member::leave, cluster.eventLoop())
                .thenCompose(f -> f)
                .orTimeout(60, TimeUnit.SECONDS)
                .join();
    }

    /** Stops without leaving the group, like a killed process. */
    void kill() {
        report(GroupMember::abandon);
        cluster.close();
    }

    @Override
    public void close() {
        leave();
        cluster.close();
    }

    @Override
    public CompletableFuture<Void> onRevoke(PartitionSet revoked) {
        return whenRevoked.apply(revoked).whenComplete((nothing, failure) -> {
            happened.add("-" + revoked);
            owned = owned.minus(revoked);
        });
    }

    @Override
    public void onAssign(PartitionSet added, PartitionSet whole) {
        happened.add("+" + added);
        owned = whole;
    }

    @Override
    public void onLost(PartitionSet lost) {
        happened.add("lost " + lost);
        owned = owned.minus(lost);
    }

    @Override
    public void onFailed(KafkaException fatal) {
        happened.add("failed " + fatal);
        failed = fatal;
    }
}
