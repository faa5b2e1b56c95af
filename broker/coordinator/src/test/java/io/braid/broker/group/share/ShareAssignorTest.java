package io.braid.broker.group.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.group.assignment.PartitionSet;
import io.braid.broker.group.consumer.AssignmentInput;
import io.braid.broker.group.consumer.AssignmentInput.Candidate;
import io.braid.protocol.scan.RangeSet;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShareAssignorTest {
    private static final Uuid A = new Uuid(1, 1);
    private static final Uuid B = new Uuid(1, 2);
    private static final Uuid VIEW = new Uuid(1, 3);

    private static Map<String, PartitionSet> assign(
            int members, Map<Uuid, Integer> counts, Map<String, PartitionSet> current) {
        List<Candidate> candidates = IntStream.range(0, members)
                .mapToObj(i ->
                        new Candidate("m" + i, "", counts.keySet(), current.getOrDefault("m" + i, PartitionSet.EMPTY)))
                .toList();
        return new ShareAssignor(
                        new AssignmentInput(candidates, counts), (topic, partition) -> partition % 3, VIEW::equals)
                .assign();
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 1", "2, 1, 2", "7, 2, 1", "5, 9, 8", "200, 3, 4", "7, 1000000, 3"})
    void everyPartitionAndMemberIsUsedEvenly(int members, int a, int b) {
        var slices = assign(members, Map.of(A, a, B, b), Map.of()).values();
        assertThat(slices.stream().reduce(PartitionSet.EMPTY, PartitionSet::plus))
                .isEqualTo(PartitionSet.of(Map.of(A, RangeSet.of(0, a), B, RangeSet.of(0, b))));
        var sizes = slices.stream().mapToInt(PartitionSet::size).summaryStatistics();
        assertThat(sizes.getMin()).isPositive().isGreaterThanOrEqualTo(sizes.getMax() - 1);
        assertThat(sizes.getSum()).isEqualTo(Math.max(members, a + b));
        assertThat(slices).allMatch(slice -> slice.rangeCount() <= 4);
    }

    @Test
    void memberGetsThePartitionsOfOneLeader() {
        assertThat(assign(3, Map.of(A, 9), Map.of()).get("m1").get(A)).isEqualTo(RangeSet.ofPartitions(1, 4, 7));
    }

    @Test
    void additionalMemberOfSharedPartitionsMovesNobody() {
        Map<String, PartitionSet> before = assign(10, Map.of(A, 4), Map.of());
        assertThat(assign(11, Map.of(A, 4), before)).containsAllEntriesOf(before);
    }

    @Test
    void everyMemberGetsAllPartitionsOfAView() {
        assertThat(assign(4, Map.of(VIEW, 8), Map.of()).values())
                .containsOnly(PartitionSet.of(Map.of(VIEW, RangeSet.of(0, 8))));
        assertThat(assign(4, Map.of(VIEW, 8, A, 4), Map.of()).values()).allMatch(slice -> slice.size() == 9);
    }
}
