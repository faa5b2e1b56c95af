package io.braid.broker.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.access.Caller;
import io.braid.broker.peer.ViewReadersResponse;
import io.braid.broker.view.SkippedRecords;
import io.braid.controller.Command;
import io.braid.controller.LocalController;
import io.braid.controller.MetadataVersion;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.ShardImage;
import io.braid.protocol.Principal;
import io.braid.protocol.runtime.NodeRuntime;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ViewConsumersTest {
    private static final Uuid VIEW = new Uuid(3, 4);
    private final SkippedRecords skipped = new SkippedRecords(NodeRuntime.SYSTEM);
    private long nowMs;
    private boolean written;
    private final ViewConsumers consumers = new ViewConsumers(
            1,
            () -> nowMs,
            (view, partition, offset) -> CompletableFuture.completedFuture(written && offset > 0),
            skipped);

    private final ViewConsumers peer = new ViewConsumers(2, () -> nowMs, null, skipped);
    private final ClusterImage before = imageWith(1);
    private final ClusterImage after = imageWith(2);

    private static ClusterImage imageWith(int partitions) {
        return controllerWith(partitions).image();
    }

    private static LocalController controllerWith(int partitions) {
        LocalController controller = new LocalController();
        controller.apply(new Command.CreateCluster("test", MetadataVersion.LATEST));

        long epoch = controller
                .apply(new Command.RegisterBroker(
                        1, new Uuid(1, 1), "", List.of(), List.of(), Optional.empty(), MetadataVersion.supported(), -1))
                .value();
        controller.apply(new Command.UnfenceBroker(1, epoch));
        PoolPolicy pools = new PoolPolicy(2, 1);
        controller.apply(
                new Command.CreateTopics(List.of(NewTopic.of(VIEW, "all", partitions, 1, Map.of())), pools, false));
        if (partitions > 1) { // Raises the image's version.
            controller.apply(new Command.CreateTopics(
                    List.of(NewTopic.of(new Uuid(5, 6), "other", 1, 1, Map.of())), pools, false));
        }
        return controller;
    }

    @BeforeEach
    void addAPartitionThatIsFetchedBeforeItsImageIsApplied() {
        consumers.onImage(before, before);
        fetchAdded("quick", 0);
        consumers.onImage(before, after);
    }

    @Test
    void onlyAConnectedApplicationThatNeverFetchesAWrittenPartitionIsReported() {
        connect("alone");
        connect("worker-1");
        var stopped = connect("stopped");
        assertThat(poll(0, true)).isZero();
        fetchAdded("worker-2", 0);
        stopped.close();
        assertThat(poll(ViewConsumers.GRACE_MS, true)).isZero();

        written = true;
        assertThat(poll(ViewConsumers.GRACE_MS, true)).isOne();
        assertThat(poll(ViewConsumers.GRACE_MS, true)).isOne();
    }

    @Test
    void fetchesBeforeTheResponseOfTheOtherBrokersCount() {
        written = true;
        connect("quick");
        connect("late");
        peer.new Connection().onFetched(after, VIEW, 0, 5, caller("here", "new"));
        List.of("quick", "late", "new").forEach(client -> fetchAdded(client, 7));

        assertThat(poll(0, true)).isOne();
        assertThat(poll(ViewConsumers.GRACE_MS, true)).isOne();
    }

    @Test
    void groupMemberIsNotReportedEvenIfItsCoordinatorRespondsLate() {
        written = true;
        connect("member");
        connect("alone");

        assertThat(poll(ViewConsumers.GRACE_MS, false)).isZero();
        assertThat(poll(ViewConsumers.GRACE_MS, true, "member")).isOne();
    }

    @Test
    void applicationWhoseFetchDidNotFitIsUnverified() {
        written = true;
        for (char c = 'a'; c < 20_000; c++) {
            fetchAdded("crowd-" + c, 0);
        }
        connect("complete");
        fetchAdded("complete", 0);
        connect("untracked");

        assertThat(poll(ViewConsumers.GRACE_MS, true)).isZero();
        assertThat(skipped.count(SkippedRecords.Cause.UNVERIFIED)).isOne();
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "1, 1", "2, 0"})
    void consumersThatShareAClientIdAreUnverifiedUnlessAllAreMembers(int members, int reports) {
        connect("rdkafka");
        connect("rdkafka");
        fetchAdded("rdkafka", 0);
        String[] names = Collections.nCopies(members, "rdkafka").toArray(String[]::new);

        poll(0, true, names);
        poll(ViewConsumers.GRACE_MS, true, names);

        assertThat(skipped.count(SkippedRecords.Cause.UNVERIFIED)).isEqualTo(reports);
    }

    @ParameterizedTest
    @CsvSource({"true, 1", "false, 0"})
    void restartedLeaderReportsAnUnfinishedCheck(boolean unfinished, int reports) {
        LocalController controller = controllerWith(2);
        connect("alone");
        poll(0, true);
        controller.apply(consumers.toStore().orElseThrow());
        assertThat(controller.image().config((byte) 113, "unchecked")).isEqualTo(Map.of(VIEW + ":1", "0"));
        consumers.onImage(after, controller.image());
        if (!unfinished) {
            fetchAdded("alone", 0);
        }
        poll(ViewConsumers.GRACE_MS, true);
        poll(ViewConsumers.GRACE_MS, true);
        consumers.toStore().ifPresent(controller::apply);

        ViewConsumers restarted = new ViewConsumers(1, () -> nowMs, null, skipped);
        restarted.onImage(ClusterImage.EMPTY, withNewLeader(controller.image()));
        restarted.toStore().ifPresent(controller::apply);

        assertThat(controller.image().config((byte) 113, "unchecked")).isEmpty();

        assertThat(skipped.count(SkippedRecords.Cause.UNVERIFIED)).isEqualTo(reports);
    }

    @ParameterizedTest
    @CsvSource({"here, app-1, 0", "there, app-1, 1", "here, app-2, 1"})
    void idleMemberDoesNotExcuseAnotherConsumer(String host, String clientId, int reports) {
        peer.new Connection().onFetched(before, VIEW, 0, 5, caller(host, clientId));

        poll(0, true, "app-1");

        assertThat(skipped.count(SkippedRecords.Cause.UNVERIFIED)).isEqualTo(reports);
    }

    @ParameterizedTest
    @CsvSource({"here, 0", "there, 1"})
    void consumersOnDifferentBrokersAreDistinguishedByTheirHosts(String host, int reports) {
        connect("rdkafka");
        consumers.new Connection().onFetched(after, VIEW, 1, 0, caller(host, "rdkafka"));

        consumers.poll(view -> CompletableFuture.completedFuture(Stream.of(peer, consumers)
                .map(broker ->
                        new ViewReadersResponse(true, broker.readersOf(VIEW), List.of(), broker.connectionsOf(VIEW)))
                .reduce(ViewReaders::merge)
                .orElseThrow()));

        assertThat(skipped.count(SkippedRecords.Cause.UNVERIFIED)).isEqualTo(reports);
    }

    @Test
    void replacedLeaderReportsOnlyTheApplicationsThatItHasNotVerified() {
        connect("quick");
        connect("app1-7");
        connect("app2-7");
        fetchAdded("app1-8", 0);
        consumers.onImage(after, withNewLeader(after));

        assertThat(poll(0, true)).isZero();
        assertThat(skipped.count(SkippedRecords.Cause.UNVERIFIED)).isOne();
    }

    private static ClusterImage withNewLeader(ClusterImage after) {
        int shard = after.shardOf(after.topic(VIEW).orElseThrow(), 1).id();
        return after.apply(
                after.version() + 1,
                List.of(new MetadataRecord.ShardChanged(new ShardImage(shard, List.of(1), List.of(1), 1, 9, 9, 1))));
    }

    /** Returns the number of reports so far. */
    private long poll(long afterMs, boolean complete, String... members) {
        nowMs += afterMs;
        consumers.poll(view -> CompletableFuture.completedFuture(new ViewReadersResponse(
                complete,
                peer.readersOf(view.id()),
                Stream.of(members)
                        .map(id -> ViewConsumers.consumerOf("/here", id))
                        .toList(),
                peer.connectionsOf(view.id()))));
        return skipped.count(SkippedRecords.Cause.ADDED_PARTITIONS);
    }

    private static Caller caller(String host, String clientId) {
        return new Caller(Principal.ANONYMOUS, "", InetSocketAddress.createUnresolved(host, 1), clientId);
    }

    private void fetchAdded(String clientId, long offset) {
        consumers.new Connection().onFetched(after, VIEW, 1, offset, caller("here", clientId));
    }

    private ViewConsumers.Connection connect(String clientId) {
        var connection = peer.new Connection();
        connection.onFetched(before, VIEW, 0, 5, caller("here", clientId));
        return connection;
    }
}
