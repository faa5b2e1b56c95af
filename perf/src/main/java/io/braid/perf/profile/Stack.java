package io.braid.perf.profile;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The frames of a stack as {@code package.Class.method}, innermost first. Immutable. */
record Stack(List<String> frames) {
    private static final String OURS = "io.braid.";

    Stack {
        frames = List.copyOf(frames);
    }

    /** Returns the innermost frame, or an empty string for an empty stack. */
    String top() {
        return frames.isEmpty() ? "" : frames.get(0);
    }

    /** Returns the innermost frame in Braid's code. */
    Optional<String> ours() {
        return frames.stream().filter(frame -> frame.startsWith(OURS)).findFirst();
    }

    /** Returns the innermost frame and its nearest caller in Braid's code. */
    String site() {
        return ours().filter(frame -> !frame.equals(top()))
                .map(frame -> top() + " < " + frame)
                .orElse(top());
    }

    /** Joins the innermost frames into one string. */
    String text(int depth) {
        return frames.stream().limit(depth).collect(Collectors.joining(" < "));
    }
}
