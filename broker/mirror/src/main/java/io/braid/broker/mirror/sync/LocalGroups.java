package io.braid.broker.mirror.sync;

import io.braid.broker.peer.LinkOffsetsResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/** Compares this cluster's groups with the source's during one complete pass. Pure; owned by the sync thread. */
final class LocalGroups {
    /** Further offsets are merely read twice. */
    private static final int MAX_REMEMBERED = 20_000;

    /** A position that only the operator can set; {@code view} is "" for a share group. */
    private record Position(String groupId, String view) {}

    private final Set<OffsetPass.Key> atSource = new HashSet<>();
    private final Map<Position, SyncNote> expected = new LinkedHashMap<>();
    private boolean overflowed;

    void onSourceOffset(OffsetPass.Key key) {
        if (atSource.size() < MAX_REMEMBERED) {
            atSource.add(key);
        }
    }

    void expectShareGroup(SyncNote note) {
        expect(new Position(note.subject(), ""), note);
    }

    void expectViewOffsets(String groupId, String view) {
        expect(
                new Position(groupId, view),
                new SyncNote(
                        SyncNote.Kind.GROUP,
                        groupId,
                        "its offsets in the view " + view + " cannot be copied; reset it to a time here",
                        ShellWords.braid("groups reset", groupId, List.of("--topic=" + view, "--to-time", "TIME"))));
    }

    private void expect(Position position, SyncNote note) {
        if (expected.size() < MAX_REMEMBERED) {
            expected.put(position, note);
        } else {
            overflowed = true;
        }
    }

    /** Accepts a page of local groups, and returns their offsets in some topics that the source may lack. */
    List<OffsetPass.Key> unmatched(List<LinkOffsetsResponse.Group> page, Predicate<String> topics) {
        List<OffsetPass.Key> unmatched = new ArrayList<>();
        for (LinkOffsetsResponse.Group group : page) {
            if (group.share()) {
                expected.remove(new Position(group.id(), ""));
            }
            for (TopicPartition partition : group.partitions()) {
                OffsetPass.Key key = new OffsetPass.Key(group.id(), partition.topic(), partition.partition());
                expected.remove(new Position(group.id(), partition.topic()));
                if (topics.test(partition.topic()) && !atSource.contains(key)) {
                    unmatched.add(key);
                }
            }
        }
        return unmatched;
    }

    /** Returns a note for each expected position that no local group has. */
    List<SyncNote> unpositioned() {
        List<SyncNote> notes = new ArrayList<>(expected.values());
        if (overflowed) {
            notes.add(new SyncNote(
                    SyncNote.Kind.GROUP, "", "too many read views or queues to check their positions", ""));
        }
        return notes;
    }
}
