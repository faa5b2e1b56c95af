package io.braid.broker.group.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.group.assignment.PartitionSet;
import io.braid.broker.group.streams.StickyTaskAssignor.Candidate;
import io.braid.broker.group.streams.StickyTaskAssignor.Input;
import io.braid.protocol.scan.RangeSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** The balance and stickiness of task assignments. */
class StickyTaskAssignorTest {
    @Test
    void randomGroupsGetCompleteBalancedAndStableAssignments() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            List<Integer> counts = random.ints(3, 1, 12).boxed().toList();
            List<Boolean> stateful = List.of(true, false, random.nextBoolean());
            int standbys = random.nextInt(3);
            Map<String, PartitionSet> targets = Map.of();
            for (int round = 0; round < 4; round++) {
                List<String> members = random.ints(1 + random.nextInt(8), 10, 50)
                        .distinct()
                        .mapToObj(Integer::toString)
                        .sorted()
                        .toList();
                Input input = input(members, targets, counts, stateful, standbys);
                targets = StickyTaskAssignor.assign(input);
                check(input, targets);

                Map<String, PartitionSet> again =
                        StickyTaskAssignor.assign(input(members, targets, counts, stateful, standbys));
                for (String member : members) {
                    assertThat(Tasks.actives(again.get(member)))
                            .as("seed %d", seed)
                            .isEqualTo(Tasks.actives(targets.get(member)));
                }
            }
        }
    }

    @Test
    void tasksOfALostMemberMoveToTheirStandbys() {
        Map<String, PartitionSet> before = Map.of(
                "a", tasks(0).plus(Tasks.inOtherRole(tasks(3))),
                "b", tasks(1).plus(Tasks.inOtherRole(tasks(2))));

        Map<String, PartitionSet> after =
                StickyTaskAssignor.assign(input(List.of("a", "b"), before, List.of(4), List.of(true), 1));

        assertThat(Tasks.actives(after.get("a"))).isEqualTo(tasks(0, 3));
        assertThat(Tasks.actives(after.get("b"))).isEqualTo(tasks(1, 2));
    }

    @Test
    void newInstanceGetsTasksEvenIfTheOldOneHasEnoughThreads() {
        Map<String, PartitionSet> before = Map.of("a1", tasks(0), "a2", tasks(1));

        Map<String, PartitionSet> after =
                StickyTaskAssignor.assign(input(List.of("a1", "a2", "b1", "b2"), before, List.of(2), List.of(true), 0));

        assertThat(after).containsEntry("a1", tasks(0)).containsEntry("b1", tasks(1));
    }

    private static void check(Input input, Map<String, PartitionSet> targets) {
        long processes =
                input.members().stream().map(Candidate::processId).distinct().count();
        for (int subtopology = 0; subtopology < input.taskCounts().size(); subtopology++) {
            long standbys = input.stateful().get(subtopology) ? Math.min(input.standbyReplicas(), processes - 1) : 0;
            for (int partition = 0; partition < input.taskCounts().get(subtopology); partition++) {
                List<Character> holders = holders(targets, Tasks.active(subtopology), partition);
                assertThat(holders).hasSize(1);
                holders.addAll(holders(targets, Tasks.standby(subtopology), partition));
                assertThat(holders).hasSize(1 + (int) standbys).doesNotHaveDuplicates();
            }
        }
        List<Predicate<Uuid>> kinds =
                List.of(key -> true, key -> input.stateful().get(Tasks.subtopology(key)));
        for (Predicate<Uuid> kind : kinds) {
            var sizes = targets.values().stream()
                    .mapToInt(target -> Tasks.actives(target).ofTopics(kind).size())
                    .summaryStatistics();
            assertThat(sizes.getMax() - sizes.getMin()).isLessThanOrEqualTo(1);
        }
    }

    /** Returns the processes that hold a task. */
    private static List<Character> holders(Map<String, PartitionSet> targets, Uuid key, int partition) {
        return targets.keySet().stream()
                .filter(member -> targets.get(member).contains(key, partition))
                .map(member -> member.charAt(0))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private static Input input(
            List<String> members,
            Map<String, PartitionSet> previous,
            List<Integer> counts,
            List<Boolean> stateful,
            int standbys) {
        List<Candidate> candidates = members.stream()
                .map(id -> new Candidate(id, id.substring(0, 1), previous.getOrDefault(id, PartitionSet.EMPTY)))
                .toList();
        return new Input(candidates, counts, stateful, standbys);
    }

    private static PartitionSet tasks(int... partitions) {
        return PartitionSet.of(Tasks.active(0), RangeSet.ofPartitions(partitions));
    }
}
