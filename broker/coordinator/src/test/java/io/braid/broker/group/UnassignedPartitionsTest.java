package io.braid.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.group.assignment.ClassicConsumerCodec;
import io.braid.broker.group.assignment.PartitionSet;
import io.braid.broker.group.decision.CoreDriver;
import io.braid.broker.group.decision.SyncGroup;
import io.braid.controller.Command;
import io.braid.controller.PoolPolicy;
import io.braid.protocol.scan.RangeSet;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnassignedPartitionsTest {
    private final CoreDriver driver = CoreDriver.withoutDelay();
    private final Uuid topic = driver.createTopic("t", 2);

    private JoinGroupResponseData start(String assignor, int version) {
        return driver.join(CoreDriver.joinRequest("g", "", assignor).setGroupInstanceId("i"), version).response;
    }

    private void assign(JoinGroupResponseData leader, int partitions) {
        byte[] assignment = ClassicConsumerCodec.assignment(
                PartitionSet.of(Map.of(topic, RangeSet.range(0, partitions))),
                CoreDriver.subscription("t"),
                driver.image());
        SyncGroupRequestData request = new SyncGroupRequestData()
                .setGroupId("g")
                .setGenerationId(leader.generationId())
                .setMemberId(leader.memberId())
                .setAssignments(List.of(new SyncGroupRequestAssignment()
                        .setMemberId(leader.memberId())
                        .setAssignment(assignment)));
        driver.<SyncGroupResponseData>submit(reply -> new SyncGroup(request, CoreDriver.from(5), reply));
    }

    private void addPartition() {
        driver.controller.apply(new Command.CreatePartitions(
                List.of(new Command.NewPartitions("t", 3, List.of())), PoolPolicy.DEFAULT, false));
    }

    private Errors heartbeatUntilNextCheck(JoinGroupResponseData member) {
        Errors last = Errors.NONE;
        for (int i = 0; i < 10; i++) {
            driver.advance(UnassignedPartitions.CHECK_INTERVAL_MS / 10);
            last = driver.heartbeat("g", member.generationId(), member.memberId());
        }
        return last;
    }

    @ParameterizedTest
    @CsvSource({"range,9,false", "range,5,false", "range,9,true", "custom,9,false", "custom,9,true"})
    void restartedLeaderRebalancesOnlyForAnAddedPartition(String assignor, int version, boolean failover) {
        assign(start(assignor, version), 2);
        assertThat(start(assignor, version).generationId()).isEqualTo(1);

        addPartition();
        if (failover) {
            driver.restart();
        }
        JoinGroupResponseData leader = start(assignor, version);

        assertThat(leader.generationId()).isEqualTo(2);
        assertThat(leader.skipAssignment()).isFalse();
        assign(leader, 3);
        assertThat(start(assignor, version).generationId()).isEqualTo(2);
    }

    @Test
    void assignmentFromStaleMetadataIsReplaced() {
        assign(start("range", 9), 1);
        assertThat(start("range", 9).generationId()).isEqualTo(2);
    }

    @Test
    void customAssignorMayOmitPartitions() {
        assign(start("custom", 9), 1);
        assertThat(start("custom", 9).generationId()).isEqualTo(1);
    }

    @Test
    void partitionAddedAfterTheRestartStartsARebalance() {
        assign(start("range", 5), 2);
        JoinGroupResponseData leader = start("range", 5);
        assertThat(heartbeatUntilNextCheck(leader)).isEqualTo(Errors.NONE);

        addPartition();

        assertThat(heartbeatUntilNextCheck(leader)).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
    }
}
