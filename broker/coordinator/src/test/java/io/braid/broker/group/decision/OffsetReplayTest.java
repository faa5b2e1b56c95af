package io.braid.broker.group.decision;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.group.record.CommittedOffset;
import io.braid.broker.group.record.GroupRecord;
import io.braid.broker.group.record.OffsetCommitted;
import io.braid.broker.group.record.OffsetPending;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class OffsetReplayTest {
    private static final Uuid TOPIC = new Uuid(1, 2);

    private final KafkaLayout layout = new KafkaLayout(CoreDriver.PROTOCOLS);
    private final OffsetReplay replay = new OffsetReplay(TOPIC::equals, 10_000);

    @Test
    void smallBudgetYieldsEachRemainingOffsetOnce() {
        List<OffsetCommitted> all = IntStream.range(0, 200)
                .mapToObj(partition -> committed(partition, 5))
                .toList();
        List<OffsetCommitted> found = new ArrayList<>();
        do {
            all.forEach(this::apply);
            apply(all.get(0).tombstone());
            assertThat(replay.offsets()).hasSizeLessThan(25);
            found.addAll(replay.offsets());
        } while (replay.nextRange());
        assertThat(found).containsExactlyInAnyOrderElementsOf(all.subList(1, 200));
    }

    @Test
    void pendingOffsetAppliesIfItIsCommittedAndNewer() {
        for (int partition = 0; partition < 3; partition++) {
            apply(new OffsetPending(
                    "g",
                    partition,
                    (short) 0,
                    1,
                    "t",
                    TOPIC,
                    partition,
                    committed(partition, 6).offset()));
            apply(committed(partition, partition == 1 ? 7 : 5));
        }
        replay.settle(producer -> producer < 2);
        assertThat(replay.offsets()).containsExactlyInAnyOrder(committed(0, 6), committed(1, 7), committed(2, 5));
    }

    private static OffsetCommitted committed(int partition, long offsetAndTime) {
        return new OffsetCommitted(
                "g", "t", TOPIC, partition, new CommittedOffset(offsetAndTime, -1, "", offsetAndTime, -1));
    }

    private void apply(GroupRecord record) {
        replay.replay(layout.key(record), layout.value(record));
    }
}
