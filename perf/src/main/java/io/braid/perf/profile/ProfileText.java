package io.braid.perf.profile;

import io.braid.perf.measure.ResultLine;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Formats a profile as tables and as a result line. Stateless. */
final class ProfileText {
    private static final int STACKS_OF_A_THREAD = 3;
    private static final double BYTES_PER_MB = 1e6;

    private ProfileText() {}

    /** Prints the tables, each in descending order. */
    static void print(Profile profile, double seconds, int top, PrintWriter out) {
        out.printf(
                Locale.ROOT,
                "%d samples of running threads in %.0f s; the process used %.1f %% of all processors%n",
                profile.samples(),
                seconds,
                profile.cpuPercent());
        table(out, "CPU by thread group", profile.threads().top(top), "");
        table(out, "hottest methods", profile.methods().top(top), "");
        out.printf("%nhottest stacks by thread group, in percent of the group's samples%n");
        for (Map.Entry<String, Ranking> thread : profile.stacks().entrySet()) {
            out.printf(
                    Locale.ROOT,
                    "  %s (%.1f %% of all)%n",
                    thread.getKey(),
                    100 * thread.getValue().total() / profile.samples());
            for (Ranking.Share stack : thread.getValue().top(STACKS_OF_A_THREAD)) {
                out.printf(Locale.ROOT, "  %6.1f %%  %s%n", stack.percent(), stack.name());
            }
        }
        table(
                out,
                "native code, including blocked threads",
                profile.nativeMethods().top(top),
                "");
        double mbPerS = profile.allocations().total() / BYTES_PER_MB / seconds;
        table(
                out,
                String.format(Locale.ROOT, "allocation sites (%.1f MB/s)", mbPerS),
                profile.allocations().top(top),
                "");
        table(out, "lock contention", profile.locks().top(top), " ms");
        table(out, "collections", profile.pauses().top(top), " ms of pauses");
        if (profile.heapAfterGcBytes() >= 0) {
            out.printf(Locale.ROOT, "  heap after the last GC: %.1f MB%n", profile.heapAfterGcBytes() / BYTES_PER_MB);
        }
        out.flush();
    }

    /** Prints one table. An empty {@code unit} shows only percentages. */
    private static void table(PrintWriter out, String title, List<Ranking.Share> rows, String unit) {
        out.printf("%n%s%n", title);
        if (rows.isEmpty()) {
            out.println("  none");
        }
        for (Ranking.Share row : rows) {
            if (unit.isEmpty()) {
                out.printf(Locale.ROOT, "  %6.1f %%  %s%n", row.percent(), row.name());
            } else {
                out.printf(
                        Locale.ROOT,
                        "  %6d times %9.1f%s, max %.1f  %s%n",
                        row.count(),
                        row.weight(),
                        unit,
                        row.most(),
                        row.name());
            }
        }
    }

    /** Adds the measurements. Each list of names has a parallel list of percentages or milliseconds. */
    static ResultLine put(Profile profile, double seconds, int top, ResultLine line) {
        line.put("samples", profile.samples());
        line.put("cpuPercentOfAllProcessors", profile.cpuPercent());
        lists(line, "method", profile.methods().top(top), "Percent");
        lists(line, "thread", profile.threads().top(top), "Percent");
        lists(line, "native", profile.nativeMethods().top(top), "Percent");
        line.put("allocatedMbPerS", profile.allocations().total() / BYTES_PER_MB / seconds);
        lists(line, "allocation", profile.allocations().top(top), "Percent");
        lists(line, "lock", profile.locks().top(top), "Ms");
        line.put("lockWaitMs", profile.locks().total());
        List<Ranking.Share> pauses = profile.pauses().top(Integer.MAX_VALUE);
        line.put("gcCount", pauses.stream().mapToLong(Ranking.Share::count).sum());
        line.put("gcPauseMs", profile.pauses().total());
        line.put(
                "gcMaxPauseMs",
                pauses.stream().mapToDouble(Ranking.Share::most).max().orElse(0));
        if (profile.heapAfterGcBytes() >= 0) {
            line.put("heapAfterGcBytes", profile.heapAfterGcBytes());
        }
        return line;
    }

    private static void lists(ResultLine line, String description, List<Ranking.Share> rows, String unit) {
        line.put(description + "s", rows.stream().map(Ranking.Share::name).toList());
        boolean percents = unit.equals("Percent");
        line.put(
                description + unit + (percents ? "s" : ""),
                rows.stream()
                        .map(row -> percents ? row.percent() : row.weight())
                        .toList());
    }
}
