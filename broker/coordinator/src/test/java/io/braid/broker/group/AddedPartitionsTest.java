package io.braid.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.Command;
import io.braid.controller.MetadataVersion;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.image.TopicImage;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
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
        Uuid id = driver.createTopic("t", 1);
        start(driver, "g");
        assertThat(CoreDriver.stateOf(driver.core)).contains(new TopicStarted("g", id, 1));
        driver.advance(2 * driver.config.offsetsCheckIntervalMs());
        driver.restart();
        assertThat(CoreDriver.stateOf(driver.core)).isEmpty();
        assertThat(driver.core.state().memory().bytes()).isZero();
    }

    @Test
    void olderMetadataVersionWritesNoRecord() {
        CoreDriver older = new CoreDriver(driver.config, (short) (MetadataVersion.ADDED_PARTITIONS - 1));
        older.createTopic("t", 1);
        start(older, "g");
        assertThat(older.log).noneMatch(TopicStarted.class::isInstance);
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
