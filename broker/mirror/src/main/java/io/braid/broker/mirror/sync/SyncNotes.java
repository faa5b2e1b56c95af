package io.braid.broker.mirror.sync;

import io.braid.broker.mirror.sync.SyncNote.Kind;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** A bounded collection of notes, with at most one per kind and subject. Owned by one thread. */
final class SyncNotes {
    /** The source chooses parts of a note, so their length needs a bound too. */
    private static final int MAX_CHARS = 1_000;

    private final Map<Kind, SortedMap<String, SyncNote>> notes = new EnumMap<>(Kind.class);
    private long omitted;

    void add(SyncNote note) {
        SortedMap<String, SyncNote> ofKind = notes.computeIfAbsent(note.kind(), kind -> new TreeMap<>());
        String subject = cut(note.subject());
        if (ofKind.size() < SyncStatus.MAX_NOTES_PER_KIND || ofKind.containsKey(subject)) {
            String command = note.command().length() > MAX_CHARS ? "" : note.command();
            ofKind.put(subject, new SyncNote(note.kind(), subject, cut(note.message()), command));
        } else {
            omitted++;
        }
    }

    void add(Kind kind, String subject, String message, String command) {
        add(new SyncNote(kind, subject, message, command));
    }

    void remove(Kind kind, String subject) {
        if (notes.containsKey(kind)) {
            notes.get(kind).remove(cut(subject));
        }
    }

    /** Returns the notes by kind and subject. */
    List<SyncNote> list() {
        return notes.values().stream()
                .flatMap(ofKind -> ofKind.values().stream())
                .toList();
    }

    long omitted() {
        return omitted;
    }

    static String cut(String text) {
        return text.length() <= MAX_CHARS ? text : text.substring(0, MAX_CHARS) + "...";
    }
}
