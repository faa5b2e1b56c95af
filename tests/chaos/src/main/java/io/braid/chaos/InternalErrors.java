package io.braid.chaos;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the requests that a node failed with UNKNOWN_SERVER_ERROR because of a bug. Stateless. */
final class InternalErrors {
    private static final Pattern EVENT =
            Pattern.compile("event=(answer-failed|coordinator_request_failed|produce_check_failed)");

    private InternalErrors() {}

    /** Returns the matching lines of a node's log. A spare node has no log, and a killed one may have split a character. */
    static List<String> in(Path log) throws IOException {
        if (!Files.exists(log)) {
            return List.of();
        }
        try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
            return lines.filter(EVENT.asPredicate()).toList();
        }
    }
}
