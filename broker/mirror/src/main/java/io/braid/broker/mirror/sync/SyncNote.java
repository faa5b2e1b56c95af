package io.braid.broker.mirror.sync;

import java.util.Locale;

/**
 * Something at the source that the link does not copy, or that behaves differently here.
 *
 * @param subject the name of the topic, group, user or other item; "" if the note covers all items of the kind
 * @param command the shell command that recreates the item or removes the obstacle, or ""
 * @param gap whether records, schemas or group offsets are missing here, so that a promotion must be forced
 */
public record SyncNote(Kind kind, String subject, String message, String command, boolean gap) {
    public SyncNote(Kind kind, String subject, String message, String command) {
        this(kind, subject, message, command, false);
    }

    public SyncNote asGap() {
        return new SyncNote(kind, subject, message, command, true);
    }

    /** The kinds of item, most urgent first. */
    public enum Kind {
        TOPIC,
        GROUP,
        SCHEMA,
        SETTING,
        ACL,
        QUOTA,
        USER;

        /** Returns the name for output, such as "topic". */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns the note as one line. */
    public String text() {
        return kind.label() + (subject.isEmpty() ? "s" : " " + subject) + ": " + message
                + (command.isEmpty() ? "" : "; run: " + command);
    }
}
