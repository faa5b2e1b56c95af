package io.braid.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.group.decision.CoreDriver;
import io.braid.broker.group.decision.DeleteOffsets;
import io.braid.broker.group.decision.SyncGroup;
import io.braid.broker.group.record.GroupStarted;
import io.braid.broker.group.record.TopicStarted;
import io.braid.controller.Command;
import io.braid.controller.ConfigChange;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.image.CreationStamps;
import io.braid.image.TopicImage;
import io.braid.image.config.ConfigResourceType;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

class AddedPartitionsTest {
    private final CoreDriver driver = CoreDriver.withoutDelay();

    @Test
    void onlyGroupsThatStartedEarlierReadAddedPartitionsFromTheStart() {
        driver.createTopic("t", 1);
        String member = start(driver, "early");
        grow(driver);
        start(driver, "late");
        driver.restart();

        assertThat(driver.committed("early", "t", 0)).isEqualTo(-1);
        assertThat(driver.committed("early", "t", 1)).isZero();
        assertThat(driver.committed("early", "t", 2)).isEqualTo(-1);
        assertThat(driver.committed("late", "t", 1)).isEqualTo(-1);
        driver.commit("early", member, 1, "t", 1, 7);
        assertThat(driver.committed("early", "t", 1)).isEqualTo(7);
    }

    @Test
    void partitionThatTheLeaderDiscoversBeforeTheCoordinatorIsReadFromTheStart() {
        driver.createTopic("t", 1);
        String member = start(driver, "g");
        Assignment assignment = new Assignment(List.of(new TopicPartition("t", 0), new TopicPartition("t", 1)));
        SyncGroupRequestData request = new SyncGroupRequestData()
                .setGroupId("g")
                .setGenerationId(driver.join("g", member).response.generationId())
                .setMemberId(member)
                .setAssignments(List.of(new SyncGroupRequestAssignment()
                        .setMemberId(member)
                        .setAssignment(Utils.toArray(ConsumerProtocol.serializeAssignment(assignment)))));
        driver.<SyncGroupResponseData>submit(reply -> new SyncGroup(request, CoreDriver.from(5), reply));

        assertThat(driver.committed("g", "t", 0)).isEqualTo(-1);
        assertThat(driver.committed("g", "t", 1)).isZero();
        assertThat(driver.committed("g", "t", 2)).isEqualTo(-1);
    }

    @Test
    void stateExpiresWithTheGroup() {
        driver.createTopic("t", 1);
        start(driver, "g");
        assertThat(CoreDriver.stateOf(driver.core))
                .contains(new GroupStarted("g", "", driver.image().version(), false));
        driver.advance(2 * driver.config.offsetsCheckIntervalMs());
        driver.restart();
        assertThat(CoreDriver.stateOf(driver.core)).isEmpty();
        assertThat(driver.core.state().memory().bytes()).isZero();
    }

    @Test
    void groupWithoutMembersReadsAddedPartitionsOfAViewFromTheStart() {
        create(NewTopic.of(new Uuid(5, 1), "view", 1, 1, Map.of(TopicImage.VIEW_OF, "t")));
        int count = driver.image().topic("view").orElseThrow().partitionCount();
        driver.commit("g", "", -1, "view", 0, 5);
        create(NewTopic.of(new Uuid(5, 2), "t", 1, 1, Map.of()).withAssignment(List.of(List.of(1))));
        assertThat(driver.committed("g", "view", count - 1)).isEqualTo(-1);
        assertThat(driver.committed("g", "view", count)).isZero();
    }

    @Test
    void recordKeepsItsFormat() {
        TopicStarted record = new TopicStarted("g", new Uuid(1, 2), 300);
        byte[] key = HexFormat.of().parseHex("0108016700000000000000010000000000000002");
        byte[] value = HexFormat.of().parseHex("00ac02");
        assertThat(driver.codec.layout().key(record)).isEqualTo(key);
        assertThat(driver.codec.layout().value(record)).isEqualTo(value);
        assertThat(driver.codec.read(key, value)).isEqualTo(record);
    }

    @Test
    void startKeepsItsFormat() {
        GroupStarted record = new GroupStarted("g", "*t", 300, true);
        byte[] key = HexFormat.of().parseHex("01090167022a74");
        byte[] value = HexFormat.of().parseHex("00ac0201");
        assertThat(driver.codec.layout().key(record)).isEqualTo(key);
        assertThat(driver.codec.layout().value(record)).isEqualTo(value);
        assertThat(driver.codec.read(key, value)).isEqualTo(record);
        assertThat(CreationStamps.of(new Uuid(1, 0xa78dde6e5fd29e29L))).isEqualTo(300);
    }

    @Test
    void partitionsAddedBeforeAnUpgradeStayNew() {
        CoreDriver older = new CoreDriver(driver.config);
        Uuid topic = older.createTopic("t", 1);
        String member = start(older, "g");
        // Below metadata.version 16, a coordinator stored the partition count instead of the group's start.
        older.log.removeIf(GroupStarted.class::isInstance);
        older.log.add(new TopicStarted("g", topic, 1));
        older.restart();
        grow(older);

        older.heartbeat("g", 1, member);
        assertThat(older.log).anyMatch(GroupStarted.class::isInstance);
        assertThat(older.committed("g", "t", 1)).isZero();

        older.advance(2 * older.config.offsetsCheckIntervalMs());
        assertThat(CoreDriver.stateOf(older.core)).isEmpty();
    }

    @Test
    void oneRecordCoversAnyNumberOfTopics() {
        String[] names = IntStream.rangeClosed(0, 1_001)
                .mapToObj(i -> i == 1_001 ? "t" : "t" + i)
                .toArray(String[]::new);
        createStamped(names);
        subscribe("", names);
        assertThat(names).allMatch(name -> driver.committed("g", name, 0) == -1);
        grow(driver);
        driver.controller.apply(new Command.AlterConfigs(
                List.of(new ConfigChange(ConfigResourceType.TOPIC, "t", true, List.of())), false));

        driver.restart();

        assertThat(driver.committed("g", "t", 1)).isZero();
        assertThat(CoreDriver.stateOf(driver.core)).hasSize(2);
    }

    @Test
    void newTopicStaysNewOnlyIfTheRunningGroupSubscribesSoon() {
        createStamped("old");
        String member = subscribe("", "old");
        createStamped("matching", "unrelated");
        assertThat(driver.committed("g", "unrelated", 0)).isEqualTo(-1);
        run(member, 1, GroupStarts.DISCOVERY_MS);
        subscribe(member, "old", "matching");
        run(member, 2, 3 * GroupStarts.DISCOVERY_MS);
        driver.restart();
        subscribe(member, "old", "matching", "unrelated");

        assertThat(driver.committed("g", "old", 0)).isEqualTo(-1);
        assertThat(driver.committed("g", "matching", 0)).isZero();
        assertThat(driver.committed("g", "unrelated", 0)).isEqualTo(-1);
    }

    @Test
    void stoppedGroupKeepsItsStartExceptWhereItsOffsetsAreDeleted() {
        createStamped("old");
        driver.commit("g", subscribe("", "old"), 1, "old", 0, 3);
        createStamped("new", "reset");
        driver.advance(10 * GroupStarts.DISCOVERY_MS);
        OffsetDeleteRequestData request = new OffsetDeleteRequestData().setGroupId("g");
        request.topics()
                .add(new OffsetDeleteRequestData.OffsetDeleteRequestTopic()
                        .setName("reset")
                        .setPartitions(List.of(new OffsetDeleteRequestData.OffsetDeleteRequestPartition())));
        driver.<OffsetDeleteResponseData>submit(
                reply -> GroupCall.of(request.groupId(), new DeleteOffsets(request, topic -> true)::decide, reply));
        driver.restart();
        subscribe("", "old", "new", "reset");

        assertThat(driver.committed("g", "new", 0)).isZero();
        assertThat(driver.committed("g", "reset", 0)).isEqualTo(-1);
    }

    @Test
    void topicThatIsNewerThanTheCoordinatorsMetadataIsRetried() {
        Uuid id = CreationStamps.stamped(CreationStamps.blank(new Uuid(5, 5)), driver.image());
        assertThat(fetchError(id)).isEqualTo(Errors.UNSTABLE_OFFSET_COMMIT);
        createStamped("other");
        assertThat(fetchError(id)).isEqualTo(Errors.UNKNOWN_TOPIC_ID);
    }

    private Errors fetchError(Uuid topicId) {
        var request = new OffsetFetchRequestGroup()
                .setGroupId("g")
                .setTopics(List.of(
                        new OffsetFetchRequestTopics().setTopicId(topicId).setPartitionIndexes(List.of(0))));
        var sent = driver.<OffsetFetchResponseGroup>submit(
                reply -> new FetchOffsets(request, CoreDriver.from(10), name -> true, false, reply));
        return Errors.forCode(sent.response.topics().get(0).partitions().get(0).errorCode());
    }

    private void createStamped(String... names) {
        for (String name : names) {
            create(NewTopic.of(CreationStamps.blank(new Uuid(name.hashCode(), 0)), name, 1, 1, Map.of()));
        }
    }

    private String subscribe(String member, String... topics) {
        var request = CoreDriver.joinRequest("g", member, "range");
        request.protocols().find("range").setMetadata(CoreDriver.subscription(topics));
        var joined = driver.join(request, 3).response;
        driver.sync("g", joined.generationId(), joined.memberId(), joined.memberId());
        return joined.memberId();
    }

    private void run(String member, int generation, long ms) {
        for (long left = ms; left > 0; left -= CoreDriver.SESSION_MS / 2) {
            driver.advance(CoreDriver.SESSION_MS / 2);
            assertThat(driver.heartbeat("g", generation, member)).isEqualTo(Errors.NONE);
        }
    }

    private void create(NewTopic topic) {
        driver.controller.apply(new Command.CreateTopics(List.of(topic), PoolPolicy.DEFAULT, false));
    }

    private static String start(CoreDriver on, String group) {
        String member = on.join(group, "").response.memberId();
        on.sync(group, 1, member, member);
        assertThat(on.committed(group, "t", 0)).isEqualTo(-1);
        return member;
    }

    private static void grow(CoreDriver on) {
        on.controller.apply(new Command.CreatePartitions(
                List.of(new Command.NewPartitions("t", 2, List.of())), PoolPolicy.DEFAULT, false));
    }
}
