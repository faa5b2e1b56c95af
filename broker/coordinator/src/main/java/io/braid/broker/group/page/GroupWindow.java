package io.braid.broker.group.page;

import io.braid.broker.group.assignment.PartitionSet;
import io.braid.broker.group.page.GroupPartitionsPage.Committed;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.page.GroupPartitionsResponse;
import io.braid.protocol.page.PartitionCursor;
import io.braid.protocol.scan.PatternSlots;
import io.braid.protocol.scan.RangeSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * One page of a group's partitions that have a committed offset or are assigned to a member, ordered by topic and
 * partition. The cost is proportional to the page size plus the number of topics assigned to each member. Not
 * thread-safe.
 */
public final class GroupWindow {
    private static final int NONE = GroupPartitionsResponse.NONE;

    /**
     * A partition of the page.
     *
     * @param committed the committed offset, or -1
     * @param member the index of the owner among the member assignments, or -1
     */
    public record Row(TopicImage topic, int partition, long committed, int member) {}

    /** The partitions of one topic that are assigned to a member. */
    private record Assigned(int member, RangeSet partitions) {}

    /** A topic that may be in the page. */
    private static final class Candidate {
        final TopicImage topic;
        final List<Assigned> held = new ArrayList<>();
        Optional<Committed> committed = Optional.empty();

        Candidate(TopicImage topic) {
            this.topic = topic;
        }
    }

    private final PartitionCursor from;
    private final int max;
    private final TreeMap<String, Candidate> candidates = new TreeMap<>();
    private final List<Assigned> slots = new ArrayList<>(); // of a pattern
    private final List<Row> rows = new ArrayList<>();
    private long size; // the candidates' total partition count, from the cursor on
    private boolean more; // whether more topics follow the last candidate
    private PartitionCursor next = PartitionCursor.START;

    private GroupWindow(PartitionCursor from, int max) {
        this.from = from;
        this.max = max;
    }

    /**
     * Builds a page.
     *
     * @param page the coordinator's result for the same cursor, size and visible topics
     * @param max the number of partitions to scan
     * @param visible selects the topics to include, by name
     */
    public static GroupWindow of(
            GroupPartitionsPage page, PartitionCursor from, int max, ClusterImage image, Predicate<String> visible) {
        GroupWindow window = new GroupWindow(from, max);
        for (Committed committed : page.topics()) {
            window.candidate(committed.topic()).committed = Optional.of(committed);
        }
        List<MemberAssignment> assignments = page.assignments();
        for (int i = 0; i < assignments.size(); i++) {
            int member = i;
            PartitionSet has = assignments.get(i).partitions().apply(image);
            has.ofTopics(PatternSlots::isId).forEach((id, slots) -> window.slots.add(new Assigned(member, slots)));
            has.forEach((id, partitions) -> image.topic(id)
                    .filter(topic -> visible.test(topic.name()))
                    .ifPresent(topic -> window.add(topic, member, partitions)));
        }
        window.walk(page.end());
        return window;
    }

    private void add(TopicImage topic, int member, RangeSet partitions) {
        if (topic.name().compareTo(from.topic()) < 0) {
            return;
        }
        if (size >= max && topic.name().compareTo(candidates.lastKey()) > 0) {
            more = true;
            return;
        }
        candidate(topic).held.add(new Assigned(member, partitions));
        while (size - width(candidates.lastEntry().getValue().topic) >= max) {
            size -= width(candidates.pollLastEntry().getValue().topic);
            more = true;
        }
    }

    private Candidate candidate(TopicImage topic) {
        return candidates.computeIfAbsent(topic.name(), name -> {
            size += width(topic);
            return new Candidate(topic);
        });
    }

    private int width(TopicImage topic) {
        return Math.max(1, topic.partitionCount() - from.firstPartitionOf(topic.name()));
    }

    /** Fills the rows, stopping at {@code end}. */
    private void walk(PartitionCursor end) {
        int room = max;
        String passed = from.topic();
        next = end;
        for (Candidate candidate : candidates.values()) {
            String name = candidate.topic.name();
            int first = from.firstPartitionOf(name);
            if (room == 0) {
                next = new PartitionCursor(name, 0);
                return;
            }
            if (!end.isStart() && new PartitionCursor(name, first).compareTo(end) >= 0) {
                return;
            }
            int count = candidate.topic.partitionCount();
            int last = (int) Math.min(count, (long) first + room);
            if (name.equals(end.topic())) {
                last = Math.min(last, end.partition());
            }
            add(candidate, first, last);
            if (last < count) {
                next = new PartitionCursor(name, last);
                return;
            }
            room -= Math.max(1, last - first);
            passed = name;
        }
        if (more) {
            next = PartitionCursor.after(passed);
        }
    }

    private void add(Candidate candidate, int first, int end) {
        if (end <= first) {
            return;
        }
        int[] members = new int[end - first];
        long[] offsets = new long[end - first];
        Arrays.fill(members, NONE);
        Arrays.fill(offsets, NONE);
        for (Assigned held : candidate.held) {
            held.partitions()
                    .intersect(RangeSet.of(first, end))
                    .forEach(partition -> members[partition - first] = held.member());
        }
        candidate.committed.ifPresent(committed -> {
            for (int i = 0; i < committed.partitions().length && committed.partitions()[i] < end; i++) {
                offsets[committed.partitions()[i] - first] = committed.offsets()[i];
            }
        });
        for (int i = 0; i < members.length; i++) {
            if (members[i] != NONE || offsets[i] != NONE) {
                rows.add(new Row(
                        candidate.topic,
                        first + i,
                        offsets[i],
                        members[i] != NONE ? members[i] : ownerOfSlot(candidate.topic, first + i)));
            }
        }
    }

    private int ownerOfSlot(TopicImage topic, int partition) {
        for (Assigned held : slots) {
            if (held.partitions().contains(PatternSlots.slotOf(topic.name(), partition))) {
                return held.member();
            }
        }
        return NONE;
    }

    public List<Row> rows() {
        return rows;
    }

    /** Returns the start of the next page, or {@link PartitionCursor#START} if this is the last page. */
    public PartitionCursor next() {
        return next;
    }
}
