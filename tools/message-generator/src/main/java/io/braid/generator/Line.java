package io.braid.generator;

import java.util.List;

/** A statement of a schema, with the comments above it and at its end. */
record Line(String file, int number, String text, List<String> comments) {
    IllegalArgumentException error(String problem) {
        return new IllegalArgumentException(file + ":" + number + ": " + problem);
    }
}
