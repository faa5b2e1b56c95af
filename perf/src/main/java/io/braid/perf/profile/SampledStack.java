package io.braid.perf.profile;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A sampled stack of one thread. Immutable.
 *
 * @param thread the thread name
 * @param threadId the operating system's thread id, or -1 if unknown
 * @param frames the frames, innermost first
 * @param samples the number of samples with this stack
 */
record SampledStack(String thread, long threadId, List<Frame> frames, long samples) {
    private static final Pattern THREAD = Pattern.compile("\\[(.*?) ?tid=(\\d+)\\]");
    private static final Pattern MARKED = Pattern.compile("(.*)_\\[(.)\\]");

    SampledStack {
        frames = List.copyOf(frames);
    }

    /** The kind of code in a frame. */
    enum Kind {
        KERNEL,
        /** Code of the JVM or a native library. */
        NATIVE,
        /** Interpreted or C1-compiled Java code. */
        COLD,
        COMPILED
    }

    /**
     * A method or function.
     *
     * @param name for Java, {@code package.Class.method}
     */
    record Frame(String name, Kind kind) {}

    /**
     * Parses a line that async-profiler writes with {@code collapsed,threads,ann}: {@code [thread
     * tid=N];outermost;...;innermost count}.
     *
     * @throws IllegalArgumentException if the line is malformed
     */
    static SampledStack parse(String line) {
        int count = line.lastIndexOf(' ');
        if (count < 0) {
            throw new IllegalArgumentException("malformed stack sample: " + line);
        }
        String[] names = line.substring(0, count).split(";", -1);
        Matcher thread = THREAD.matcher(names[0]);
        boolean known = thread.matches();
        List<Frame> frames = new ArrayList<>();
        for (int i = names.length - 1; i >= (known ? 1 : 0); i--) {
            frames.add(frame(names[i]));
        }
        return new SampledStack(
                known ? thread.group(1) : "?",
                known ? Long.parseLong(thread.group(2)) : -1,
                frames,
                Long.parseLong(line.substring(count + 1)));
    }

    private static Frame frame(String text) {
        Matcher marked = MARKED.matcher(text);
        if (!marked.matches()) {
            return new Frame(text, Kind.NATIVE);
        }
        String name = marked.group(1);
        return switch (marked.group(2).charAt(0)) {
            case 'k' -> new Frame(name, Kind.KERNEL);
            case '0', '1' -> new Frame(name.replace('/', '.'), Kind.COLD);
            default -> new Frame(name.replace('/', '.'), Kind.COMPILED);
        };
    }

    boolean inKernel() {
        return !frames.isEmpty() && frames.get(0).kind() == Kind.KERNEL;
    }

    /** Returns whether the thread was running Java code that C2 has not compiled. */
    boolean cold() {
        return !inKernel()
                && frames.stream()
                        .filter(frame -> frame.kind() != Kind.NATIVE)
                        .findFirst()
                        .filter(frame -> frame.kind() == Kind.COLD)
                        .isPresent();
    }
}
