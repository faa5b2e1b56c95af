package io.braid.perf.profile;

import io.braid.perf.measure.ResultLine;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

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
        table(out, "CPU by thread group", profile.threads.top(top), "");
        table(out, "hottest methods", profile.methods.top(top), "");
        out.printf("%nhottest stacks by thread group, in percent of the group's samples%n");
        profile.stacks.forEach((thread, stacks) -> {
            out.printf(Locale.ROOT, "  %s (%.1f %% of all)%n", thread, 100 * stacks.total() / profile.samples());
            stacks.top(STACKS_OF_A_THREAD).forEach(stack -> out.println(row(stack, "")));
        });
        table(out, "native code, including blocked threads", profile.nativeMethods.top(top), "");
        double mbPerS = profile.allocations.total() / BYTES_PER_MB / seconds;
        String allocationTitle = String.format(Locale.ROOT, "allocation sites (%.1f MB/s)", mbPerS);
        table(out, allocationTitle, profile.allocations.top(top), "");
        table(out, "lock contention", profile.locks.top(top), " ms");
        table(out, "collections", profile.pauses.top(top), " ms of pauses");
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
        rows.forEach(row -> out.println(row(row, unit)));
    }

    private static String row(Ranking.Share row, String unit) {
        if (unit.isEmpty()) {
            return String.format(Locale.ROOT, "  %6.1f %%  %s", row.percent(), row.name());
        }
        return String.format(
                Locale.ROOT,
                "  %6d times %9.1f%s, max %.1f  %s",
                row.count(),
                row.weight(),
                unit,
                row.most(),
                row.name());
    }

    /** Adds the measurements. Each list of names has a parallel list of percentages or milliseconds. */
    static ResultLine put(Profile profile, double seconds, int top, ResultLine line) {
        line.put("samples", profile.samples());
        line.put("cpuPercentOfAllProcessors", profile.cpuPercent());
        lists(line, "method", profile.methods.top(top), "Percents", Ranking.Share::percent);
        lists(line, "thread", profile.threads.top(top), "Percents", Ranking.Share::percent);
        lists(line, "native", profile.nativeMethods.top(top), "Percents", Ranking.Share::percent);
        line.put("allocatedMbPerS", profile.allocations.total() / BYTES_PER_MB / seconds);
        lists(line, "allocation", profile.allocations.top(top), "Percents", Ranking.Share::percent);
        lists(line, "lock", profile.locks.top(top), "Ms", Ranking.Share::weight);
        line.put("lockWaitMs", profile.locks.total());
        line.put("gcCount", profile.pauses.all.getCount());
        line.put("gcPauseMs", profile.pauses.total());
        line.put("gcMaxPauseMs", Math.max(0, profile.pauses.all.getMax()));
        if (profile.heapAfterGcBytes() >= 0) {
            line.put("heapAfterGcBytes", profile.heapAfterGcBytes());
        }
        return line;
    }

    private static void lists(
            ResultLine line,
            String description,
            List<Ranking.Share> rows,
            String unit,
            Function<Ranking.Share, Double> value) {
        line.put(description + "s", rows.stream().map(Ranking.Share::name).toList());
        line.put(description + unit, rows.stream().map(value).toList());
    }
}
