package io.braid.broker.mirror.sync;

import java.util.List;
import java.util.stream.Stream;

/**
 * The outcome of a link's latest rounds.
 *
 * @param topicsSyncedMs when the last complete round for topics started, in epoch milliseconds, or -1
 * @param offsetsSyncedMs the same for group offsets
 * @param error why the latest round for topics or offsets failed, or ""
 * @param notes a bounded list, most urgent first
 * @param omittedNotes the number of further notes
 */
public record SyncStatus(
        long topicsSyncedMs, long offsetsSyncedMs, String error, List<SyncNote> notes, long omittedNotes) {
    public static final int MAX_NOTES_PER_KIND = 50;

    /** The status before the first round. */
    public static final SyncStatus STARTING = new SyncStatus(-1, -1, "", List.of(), 0);

    public SyncStatus {
        notes = List.copyOf(notes);
    }

    /** Returns the error and the kinds of item that are missing here. Names no topic or group, which not every caller may see. */
    public List<String> problems() {
        Stream<String> gaps = notes.stream()
                .filter(SyncNote::gap)
                .map(SyncNote::kind)
                .distinct()
                .map(kind -> "some " + kind.label() + "s of the source are missing or incomplete here; see the notes");
        return Stream.concat(Stream.of(error).filter(one -> !one.isEmpty()), gaps)
                .toList();
    }
}
