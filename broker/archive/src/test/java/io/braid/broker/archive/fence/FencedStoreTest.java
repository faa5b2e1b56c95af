package io.braid.broker.archive.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.handler.MetadataSource;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.MetadataVersion;
import io.braid.controller.state.LocalController;
import io.braid.image.ClusterImage;
import io.braid.image.DiskId;
import io.braid.log.store.MemoryStore;
import io.braid.log.store.MemoryStore.Fault;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import io.braid.log.store.StoreOperation;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FencedStoreTest {
    private static final ObjectStore.Content EMPTY = ObjectStore.Content.of(new byte[0]);

    private final MemoryStore store = new MemoryStore();
    private final Cluster original = new Cluster();
    private long nowMs;

    /** The metadata of one copy of a cluster with two brokers. */
    private final class Cluster implements MetadataSource {
        final LocalController controller = new LocalController();
        final List<Command> commands = new ArrayList<>();

        /** The image that brokers see until their next command, or null for the newest. */
        ClusterImage stale;

        boolean down;

        /** The part of its disks' identities that a copy changes. */
        String place = "original";

        Cluster() {
            controller.apply(new Command.CreateCluster("local", MetadataVersion.LATEST));
            controller.addBroker(1, "PLAINTEXT", "localhost", 1);
            controller.addBroker(2, "PLAINTEXT", "localhost", 2);
        }

        /** Returns a copy whose disks cannot be distinguished from this cluster's. */
        Cluster snapshot() {
            Cluster copy = new Cluster();
            commands.forEach(copy.controller::apply);
            return copy;
        }

        Cluster copyToOtherDisks() {
            Cluster copy = snapshot();
            copy.place = "copy";
            return copy;
        }

        FencedStore start(int broker) {
            return start(broker, store, "s3://a");
        }

        FencedStore start(int broker, ObjectStore target, String url) {
            return start(broker, target, url, Set.of("disk" + broker + "@" + place));
        }

        FencedStore startWith(int broker, String... disks) {
            return start(broker, store, "s3://a", Set.of(disks));
        }

        FencedStore start(int broker, ObjectStore target, String url, Set<String> disks) {
            return new FencedStore(
                    NodeRuntime.SYSTEM, target, url, broker, () -> ids(disks), () -> this, 600_000, () -> nowMs);
        }

        @Override
        public ClusterImage image() {
            return stale == null ? controller.image() : stale;
        }

        @Override
        public NodeRuntime runtime() {
            return NodeRuntime.SYSTEM;
        }

        @Override
        public CompletableFuture<CommandResult> submit(Command command) {
            if (down) {
                return CompletableFuture.completedFuture(CommandResult.failed(Errors.REQUEST_TIMED_OUT, "no quorum"));
            }
            commands.add(command);
            stale = null;
            return controller.submit(command);
        }
    }

    @BeforeEach
    void recordDisks() {
        for (int broker : List.of(1, 2)) {
            original.submit(new KnownDisks(
                                    new ClaimHistory(original.image()),
                                    broker,
                                    ids(Set.of("disk" + broker + "@original")))
                            .recordAll())
                    .join();
        }
    }

    /** Converts names of the form DIRECTORY@PLACE. */
    private static Set<DiskId> ids(Set<String> disks) {
        return disks.stream()
                .map(name -> name.split("@", -1))
                .map(parts -> new DiskId(new Uuid(1, parts[0].hashCode()), new Uuid(2, parts[1].hashCode())))
                .collect(Collectors.toSet());
    }

    private void passMinute(FencedStore... brokers) {
        nowMs += 60_000;
        Stream.of(brokers).forEach(FencedStore::maintain);
    }

    private static void assertFenced(FencedStore broker) {
        assertThatThrownBy(() -> broker.delete(List.of("data"))).hasMessageContaining("another copy of this cluster");
        assertThatThrownBy(() -> broker.put("more", EMPTY)).hasMessage(broker.conflict());
        assertThat(broker.allowsRefill()).isFalse();
    }

    @Test
    void noBrokerOfAnOutdatedCopyChangesTheStore() throws StoreException {
        FencedStore broker = original.start(1);
        broker.put("data", EMPTY);
        Cluster copy = original.snapshot();
        passMinute(broker);
        List<String> before = store.keys();
        for (FencedStore copied : List.of(copy.start(1), copy.start(2))) {
            passMinute(copied);
            assertFenced(copied);
            assertThat(copied.get("data", 0)).isEmpty();
        }
        assertThat(store.keys()).isEqualTo(before);
        broker.delete(List.of("data"));
    }

    @Test
    void copyThatWritesFirstStopsTogetherWithTheOriginalUntilOneAdoptsTheStore() throws StoreException {
        FencedStore first = original.start(1);
        FencedStore second = original.start(2);
        passMinute(first, second);
        FencedStore copy = original.snapshot().start(1);
        copy.put("data", EMPTY);
        passMinute(first, second);
        Stream.of(copy, first, second, original.start(1)).forEach(FencedStoreTest::assertFenced);

        first.adopt();
        passMinute(copy, first, second);
        assertFenced(copy);
        second.delete(List.of("data"));
    }

    @Test
    void stoppedOriginalTakesTheStoreBackFromARunningCopy() throws StoreException {
        passMinute(original.start(1));
        FencedStore copy = original.snapshot().start(1);
        copy.put("data", EMPTY);
        FencedStore restarted = original.start(1);
        assertFenced(restarted);
        restarted.adopt();
        assertFenced(copy);
        passMinute(copy, restarted);
        restarted.delete(List.of("data"));
    }

    @Test
    void brokerOfANewClusterDoesNotNeedTheFirstOne() throws StoreException {
        original.start(1).put("data", EMPTY);
        assertFenced(original.copyToOtherDisks().start(1));

        original.start(2).delete(List.of("data"));

        assertThat(store.keys()).doesNotContain("data");
    }

    @Test
    void copyOfAStoppedClusterChangesNothingUntilItAdoptsTheStore() throws StoreException {
        FencedStore first = original.start(1);
        first.put("data", EMPTY);
        for (int minute = 0; minute < 5; minute++) {
            passMinute(first);
        }
        List<String> before = store.keys();
        Cluster copy = original.copyToOtherDisks();
        FencedStore copied = copy.start(1);
        FencedStore empty = copy.startWith(2, "new@copy");
        passMinute(copied, empty, copied, empty);

        assertFenced(copied);
        assertFenced(empty);
        assertThat(store.keys()).isEqualTo(before);
        original.start(1).put("data", EMPTY);

        copied.adopt();
        empty.delete(List.of("data"));
        copy.start(1).put("data", EMPTY);
        assertFenced(original.start(1));
    }

    @Test
    void brokersMoveToOtherDisksOneAtATimeWithoutACommand() throws Exception {
        FencedStore running = original.start(1);
        for (int broker : List.of(2, 1)) {
            FencedStore moved = original.startWith(broker, "disk" + broker + "@moved");
            passMinute(moved, running);
            moved.delete(List.of("data"));
            assertThat(moved.conflict()).isEmpty();
            running = moved;
        }
        original.startWith(1, "disk1@moved", "added@moved").put("data", EMPTY);
    }

    @Test
    void soleBrokerMayReplaceItsDiskButNotCopyIt() throws StoreException {
        Cluster single = new Cluster();
        single.start(1).put("data", EMPTY);
        assertFenced(single.copyToOtherDisks().start(1));
        single.startWith(1, "new@original").delete(List.of("data"));
    }

    @Test
    void crashesStaleImagesAndLateRequestsNeverFence() throws StoreException {
        Random random = new Random(1);
        FencedStore[] brokers = {original.start(1), original.start(2)};
        List<Fault> faults = List.of(Fault.DOWN, Fault.LATE, Fault.LOST_RESPONSE);
        store.inject((operation, key) -> random.nextInt(4) == 0 ? faults.get(random.nextInt(3)) : Fault.NONE);
        for (int step = 1; step <= 2000; step++) {
            int i = random.nextInt(2);
            brokers[i] = random.nextInt(3) == 0 ? original.start(i + 1) : brokers[i];
            original.down = random.nextInt(10) == 0;
            ClusterImage before = original.image();
            passMinute(brokers[i]);
            original.stale = random.nextBoolean() ? before : null;
            if (step % 250 == 0) {
                store.applyLateRequests();
            }
            assertThat(brokers[i].conflict()).isEmpty();
        }
        store.inject(Fault.NONE);
        original.down = false;
        passMinute(brokers);
        passMinute(brokers);
        assertThat(store.keys()).hasSize(2);
        assertThat(List.of("1", "2"))
                .allSatisfy(broker -> assertThat(new ClaimHistory(original.image()).config(broker))
                        .hasSize(ClaimHistory.MAX_RUNS));
    }

    @Test
    void renewalsRarelyDeleteAnObjectButOutdateEverySnapshot() {
        Set<String> keys = new HashSet<>();
        FencedStore broker = original.start(1);
        passMinute(broker);
        for (int minute = 0; minute < 130; minute++) {
            Cluster copy = original.snapshot();
            passMinute(broker);
            assertFenced(copy.start(2));
            keys.addAll(store.keys());
        }
        assertThat(keys).hasSize(3);
        assertThat(store.keys()).hasSize(1);
    }

    @Test
    void claimedStoreStaysWritableWithoutControllers() throws StoreException {
        FencedStore broker = original.start(1);
        passMinute(broker);
        original.down = true;
        passMinute(broker);
        broker.put("data", EMPTY);
        assertThat(store.keys()).contains("data");
    }

    @Test
    void emptyStoreIsRefilledOnlyIfAllBrokersUseIt() throws StoreException {
        FencedStore first = original.start(1);
        FencedStore second = original.start(2);
        passMinute(first, second);
        store.delete(store.keys());
        passMinute(first);
        assertThat(first.allowsRefill()).isFalse();
        passMinute(second);
        assertThat(first.allowsRefill()).isTrue();
    }

    @Test
    void emptyDirectoryIsNotUsedUntilItIsMountedOrAdopted() throws StoreException {
        FencedStore running = original.start(1, store, "file:/mnt");
        passMinute(running);
        String claim = store.keys().get(0);
        store.delete(store.keys());

        for (FencedStore broker :
                List.of(running, original.start(1, store, "file:/mnt"), original.start(2, store, "file:/mnt"))) {
            assertThatThrownBy(() -> broker.put("data", EMPTY)).hasMessageContaining("mount its file system");
            assertThatThrownBy(broker::requireOwnership).hasMessage(broker.conflict());
            assertThatThrownBy(() -> broker.list("", object -> {})).hasMessage(broker.conflict());
            passMinute(broker);
        }
        assertThat(store.keys()).isEmpty();

        store.put(claim, EMPTY);
        running.put("data", EMPTY);
        assertThat(running.conflict()).isEmpty();

        store.delete(store.keys());
        running.adopt();
        running.put("data", EMPTY);
    }

    @Test
    void directoryCountsAsUsedOnlyAfterAClaimHasReachedIt() throws StoreException {
        store.inject((operation, key) -> operation == StoreOperation.PUT ? Fault.DENIED : Fault.NONE);
        passMinute(original.start(1, store, "file:/mnt"));
        store.inject(Fault.NONE);

        original.start(1, store, "file:/mnt").put("data", EMPTY);
        assertThat(original.image().config((byte) 120, original.image().clusterId() + "/writers/directory"))
                .isEqualTo(Map.of("used", "true"));
    }

    @Test
    void emptyStoreUnderANewUrlMustBeAdopted() throws StoreException {
        passMinute(original.start(1));
        original.start(1, store, "s3://copied").put("data", EMPTY);
        FencedStore moved = original.start(1, new MemoryStore(), "s3://empty");
        assertThatThrownBy(() -> moved.put("data", EMPTY)).hasMessageContaining("is in s3://copied, not in s3://empty");
        moved.adopt();
        moved.put("data", EMPTY);
    }

    @Test
    void claimHasAStableFormatAndIsNoConfigChange() {
        ClusterImage before = original.image();
        Claim claim = Claim.parse("1-2-3-00000000000000ff").orElseThrow();
        original.controller.apply(new ClaimHistory(before).add(claim, "s3://a"));
        assertThat(claim).isEqualTo(new Claim(1, 2, 3, 255, 0));
        assertThat(claim.renewed(4).name()).isEqualTo("1-2-7-00000000000000ff");
        assertThat(claim.renewed(4).objectName()).isEqualTo(claim.name());
        assertThat(original.image().config((byte) 120, before.clusterId() + "/writers/1"))
                .isEqualTo(Map.of("1-2-3-00000000000000ff", "s3://a"));
        assertThat(original.image().changesSince(before).configsChanged()).isFalse();
    }
}
