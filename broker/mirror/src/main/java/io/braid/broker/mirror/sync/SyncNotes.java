package io.braid.broker.mirror.sync;

import io.braid.broker.mirror.sync.SyncNote.Kind;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A bounded collection of notes, with at most one per kind and subject. Owned by one thread. */
final class SyncNotes {
    /** Exceeds the number that the status shows, because a promotion must find the gaps among its own topics. */
    static final int MAX_GAPS = 2_000;
    /** The source chooses parts of a note, so their length needs a bound too. */
    private static final int MAX_CHARS = 1_000;

    private final Map<Kind, SortedMap<String, SyncNote>> gaps = new EnumMap<>(Kind.class);
    private final Map<Kind, SortedMap<String, SyncNote>> others = new EnumMap<>(Kind.class);
    private long dropped;
    private long droppedGaps;

    void add(SyncNote note) {
        String subject = cut(note.subject());
        if (note.gap()) {
            of(others, note.kind()).remove(subject);
        } else if (of(gaps, note.kind()).containsKey(subject)) {
            return;
        }
        SortedMap<String, SyncNote> ofKind = of(note.gap() ? gaps : others, note.kind());
        if (ofKind.size() < (note.gap() ? MAX_GAPS : SyncStatus.MAX_NOTES_PER_KIND) || ofKind.containsKey(subject)) {
            String command = note.command().length() > MAX_CHARS ? "" : note.command();
            ofKind.put(subject, new SyncNote(note.kind(), subject, cut(note.message()), command, note.gap()));
        } else {
            dropped++;
            droppedGaps += note.gap() ? 1 : 0;
        }
    }

    void add(Kind kind, String subject, String message, String command) {
        add(new SyncNote(kind, subject, message, command));
    }

    void addGap(Kind kind, String subject, String message, String command) {
        add(new SyncNote(kind, subject, message, command, true));
    }

    /** Adds the notes of a later round, which may have dropped the same notes again. */
    void addAll(SyncNotes later) {
        Stream.concat(all(later.gaps), all(later.others)).forEach(this::add);
        dropped = Math.max(dropped, later.dropped);
        droppedGaps = Math.max(droppedGaps, later.droppedGaps);
    }

    void remove(Kind kind, String subject) {
        of(gaps, kind).remove(cut(subject));
        of(others, kind).remove(cut(subject));
    }

    /** Returns the first notes of each kind: gaps before others, and then by subject. */
    List<SyncNote> list() {
        return Stream.of(Kind.values())
                .flatMap(kind -> Stream.concat(of(gaps, kind).values().stream(), of(others, kind).values().stream())
                        .limit(SyncStatus.MAX_NOTES_PER_KIND))
                .toList();
    }

    /** Returns the number of notes that {@link #list} lacks. */
    long omitted() {
        return dropped + all(gaps).count() + all(others).count() - list().size();
    }

    List<SyncNote> gaps() {
        return all(gaps).toList();
    }

    /** Returns whether {@link #gaps} is incomplete. */
    boolean hasDroppedGaps() {
        return droppedGaps > 0;
    }

    private static SortedMap<String, SyncNote> of(Map<Kind, SortedMap<String, SyncNote>> notes, Kind kind) {
        return notes.computeIfAbsent(kind, unused -> new TreeMap<>());
    }

    private static Stream<SyncNote> all(Map<Kind, SortedMap<String, SyncNote>> notes) {
        return notes.values().stream().flatMap(ofKind -> ofKind.values().stream());
    }

    static String cut(String text) {
        return text.length() <= MAX_CHARS ? text : text.substring(0, MAX_CHARS) + "...";
    }
}
