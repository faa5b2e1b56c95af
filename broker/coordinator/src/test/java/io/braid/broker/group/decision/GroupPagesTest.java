package io.braid.broker.group.decision;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.coordinator.Reply;
import io.braid.broker.group.assignment.PartitionSet;
import io.braid.broker.group.page.GroupPartitionsPage;
import io.braid.broker.group.page.GroupWindow;
import io.braid.broker.group.page.GroupWindow.Row;
import io.braid.broker.group.page.MemberAssignment;
import io.braid.image.TopicImage;
import io.braid.protocol.page.GroupMember;
import io.braid.protocol.page.GroupsPageResponse;
import io.braid.protocol.page.GroupsPageResponse.Group;
import io.braid.protocol.page.PartitionCursor;
import io.braid.protocol.scan.RangeSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Tests that pagination returns every group and partition once and in order, for any page size. */
class GroupPagesTest {
    private static final GroupFilter ALL = GroupFilter.of(List.of(), List.of());

    @Test
    void groupsOfSeveralPartitionsAreListedOnceInOrder() {
        List<CoreDriver> partitions = List.of(CoreDriver.withoutDelay(), CoreDriver.withoutDelay());
        partitions.forEach(driver -> driver.createTopic("t", 1));
        TreeSet<String> expected = new TreeSet<>();
        for (int i = 0; i < 50; i++) {
            String group = "tenant-" + i % 3 + "." + i;
            CoreDriver driver = partitions.get(i % 7 == 0 ? 0 : 1);
            if (i % 5 == 0) {
                driver.join(group, ""); // a group with a member but no offsets
            } else {
                assertThat(driver.commit(group, "", -1, "t", 0, i)).isEqualTo(Errors.NONE);
            }
            if (group.startsWith("tenant-1.")) {
                expected.add(group);
            }
        }

        List<String> found = new ArrayList<>();
        String after = "";
        do {
            String from = after;
            GroupsPageResponse page = GroupsPart.join(partitions.stream()
                    .map(driver -> GroupsPart.of(driver.core.state(), ALL, "tenant-1.", from, 4))
                    .toList());
            page.groups().stream().map(Group::id).forEach(found::add);
            after = page.next();
        } while (!after.isEmpty());

        assertThat(found).containsExactlyElementsOf(expected);
    }

    /** Compares the pages with a plain list of all partitions. */
    @Property(seed = "1", tries = 300)
    void partitionsAreListedOnceInOrder(@ForAll long seed, @ForAll @IntRange(min = 1, max = 30) int max) {
        Random random = new Random(seed);
        CoreDriver driver = CoreDriver.withoutDelay();
        List<TopicImage> topics = new ArrayList<>();
        for (int i = 0; i < random.nextInt(8); i++) {
            String name = "t" + random.nextInt(3) + (random.nextBoolean() ? "-" : ".") + i;
            driver.createTopic(name, 1 + random.nextInt(12));
            topics.add(driver.image().topic(name).orElseThrow());
        }
        Predicate<String> visible = name -> seed % 2 == 0 || !name.startsWith("t1");
        TreeMap<PartitionCursor, Row> expected = new TreeMap<>();
        List<Map<Uuid, RangeSet>> owned = List.of(new HashMap<>(), new HashMap<>(), new HashMap<>());
        for (TopicImage topic : topics) {
            for (int p = 0; p < topic.partitionCount(); p++) {
                long offset = random.nextInt(3) == 0 ? random.nextInt(100) : -1;
                int member = random.nextInt(6);
                if (offset >= 0) {
                    assertThat(driver.commit("g", "", -1, topic.name(), p, offset))
                            .isEqualTo(Errors.NONE);
                }
                if (member < owned.size()) {
                    owned.get(member).merge(topic.id(), RangeSet.of(p, p + 1), RangeSet::union);
                }
                if (visible.test(topic.name()) && (offset >= 0 || member < owned.size())) {
                    expected.put(
                            new PartitionCursor(topic.name(), p),
                            new Row(topic, p, offset, member < owned.size() ? member : -1));
                }
            }
        }
        List<MemberAssignment> assignments = IntStream.range(0, owned.size())
                .mapToObj(i -> new MemberAssignment(
                        new GroupMember("m" + i, "", "", ""), image -> PartitionSet.of(owned.get(i))))
                .toList();

        List<Row> found = new ArrayList<>();
        PartitionCursor next = PartitionCursor.START;
        int pages = 0;
        do {
            PartitionCursor from = next;
            CoreDriver.Sent<GroupPartitionsPage> sent = driver.submit(
                    (Reply<GroupPartitionsPage> reply) -> new DescribeGroupPartitions("g", from, max, visible, reply));
            GroupPartitionsPage known = sent.error == Errors.GROUP_ID_NOT_FOUND
                    ? new GroupPartitionsPage(List.of(), List.of(), PartitionCursor.START)
                    : sent.response;
            GroupWindow page = GroupWindow.of(
                    new GroupPartitionsPage(known.topics(), assignments, known.end()),
                    from,
                    max,
                    driver.image(),
                    visible);
            found.addAll(page.rows());
            assertThat(page.rows()).hasSizeLessThanOrEqualTo(max);
            next = page.next();
            assertThat(next.topic()).as("cursor").matches(visible);
            assertThat(next.isStart() || next.compareTo(from) > 0).isTrue();
            assertThat(pages++).isLessThan(200);
        } while (!next.isStart());

        assertThat(found).containsExactlyElementsOf(expected.values());
    }
}
