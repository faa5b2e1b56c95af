package io.braid.broker.audit;

import io.braid.protocol.text.ControlCharacters;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The logger of both kinds of lines, and how texts of clients stand in them. */
final class AuditLog {
    static final Logger LOG = LoggerFactory.getLogger("io.braid.audit");

    private static final int LONGEST = 1_000;

    private AuditLog() {}

    /** A text in quotes, on one line and of bounded length, so that nobody can make up lines. */
    static String quoted(String text) {
        String shown = text.length() <= LONGEST ? text : text.substring(0, LONGEST) + "...";
        StringBuilder quoted = new StringBuilder("\"");
        shown.chars().forEach(c -> {
            if (c == '"' || c == '\\') {
                quoted.append('\\');
            }
            quoted.append(ControlCharacters.isControl(c) ? '?' : (char) c);
        });
        return quoted.append('"').toString();
    }
}
