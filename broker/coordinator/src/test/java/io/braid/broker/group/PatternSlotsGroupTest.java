package io.braid.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.group.consumer.Requests;
import io.braid.broker.group.decision.CoreDriver;
import io.braid.broker.group.record.GroupStarted;
import io.braid.controller.Command;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.image.CreationStamps;
import io.braid.protocol.scan.AssignmentRanges;
import io.braid.protocol.scan.PatternSlots;
import io.braid.protocol.scan.RangeSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.junit.jupiter.api.Test;

/** When a group assigns the slots of a pattern instead of its topics. */
class PatternSlotsGroupTest {
    private static final String REGEX = "t.*";
    private static final Uuid SLOTS = PatternSlots.id(REGEX);

    private CoreDriver driver = CoreDriver.withoutDelay();
    private final Map<String, Integer> epochs = new TreeMap<>();
    private final Map<String, Map<Uuid, RangeSet>> owned = new TreeMap<>();

    @Test
    void newTopicsAndReloadsWriteNothing() {
        driver.createTopic("t1", 1);
        driver.createTopic("t2", 1);
        settle("a", "b");
        assertThat(owned.values()).allMatch(set -> set.get(SLOTS).size() == PatternSlots.COUNT / 2);
        int records = driver.log.size();

        driver.createTopic("t3", 1);
        settle();
        driver.restart();
        settle();

        assertThat(driver.log).hasSize(records);
    }

    @Test
    void slotsAndTopicsNeverHaveOwnersAtTheSameTime() {
        IntStream.range(0, 6).forEach(i -> driver.createTopic("t" + i, 1));
        Random random = new Random(1);
        for (int step = 0; step < 2_000; step++) {
            String member = List.of("a", "b", "kafka").get(random.nextInt(3));
            int choice = random.nextInt(40);
            if (choice == 0) {
                driver.restart();
            } else if (choice < 5 && epochs.containsKey(member)) {
                send(Requests.beat(member, -1));
                epochs.remove(member);
                owned.remove(member);
            } else if (choice < 10 || epochs.containsKey(member)) {
                heartbeat(member);
            }
            assertThat(owned.values().stream()
                            .flatMap(set -> set.keySet().stream())
                            .map(SLOTS::equals)
                            .distinct())
                    .hasSizeLessThan(2);
            if (step % 100 == 0 && !epochs.isEmpty()) {
                settle();
                assertThat(owned.values().stream()
                                .flatMap(set -> set.values().stream())
                                .mapToInt(RangeSet::size)
                                .sum())
                        .isEqualTo(epochs.containsKey("kafka") ? 6 : PatternSlots.COUNT);
            }
        }
    }

    @Test
    void idleNewTopicStaysNewWhenTheStartOfItsGroupAdvances() {
        driver.createTopic("t1", 1);
        driver.createTopic("t2", 1);
        settle("a");
        NewTopic topic = NewTopic.of(CreationStamps.blank(new Uuid(5, 5)), "t3", 1, 1, Map.of());
        driver.controller.apply(new Command.CreateTopics(List.of(topic), PoolPolicy.DEFAULT, false));
        for (long endMs = driver.nowMs + 3 * GroupStarts.DISCOVERY_MS; driver.nowMs < endMs; driver.advance(20_000)) {
            heartbeat("a");
        }
        driver.restart();

        String group = Requests.join("a").groupId();
        assertThat(driver.log)
                .contains(new GroupStarted(group, "", driver.image().version(), false));
        assertThat(driver.committed(group, "t2", 0)).isEqualTo(-1);
        assertThat(driver.committed(group, "t3", 0)).isZero();
    }

    private void settle(String... joining) {
        Stream.of(joining).forEach(this::heartbeat);
        for (int round = 0; round < 12; round++) {
            List.copyOf(epochs.keySet()).forEach(this::heartbeat);
        }
    }

    private void heartbeat(String member) {
        driver.advance(400);
        var request = epochs.containsKey(member)
                ? Requests.beat(member, epochs.get(member))
                : Requests.join(member).setSubscribedTopicRegex(REGEX);
        AssignmentRanges.add(request, owned.getOrDefault(member, Map.of()));
        if (!member.equals("kafka")) {
            PatternSlots.accept(request, 2);
        }
        var response = send(request);
        assertThat(response.errorCode()).isZero();
        epochs.put(member, response.memberEpoch());
        AssignmentRanges.of(response).ifPresent(assigned -> owned.put(member, assigned));
    }

    private ConsumerGroupHeartbeatResponseData send(ConsumerGroupHeartbeatRequestData request) {
        return driver.<ConsumerGroupHeartbeatResponseData>submit(
                        reply -> driver.consumerHeartbeat(request, CoreDriver.from(1), reply))
                .response;
    }
}
