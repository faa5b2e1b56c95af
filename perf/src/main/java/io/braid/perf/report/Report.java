package io.braid.perf.report;

import io.braid.perf.measure.Sample;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Renders the report of a comparison: the verdicts, tables and charts, the machine and the settings. Pure. */
final class Report {
    private static final double QUIET_PERCENT = 10;
    private static final double WARM_JIT_PERCENT = 10;

    private final List<Result> results;
    private final List<String> pictures;
    private final String link;
    private final String made;

    /**
     * @param results the results in measurement order
     * @param pictures the chart file names without extensions
     * @param link the link prefix for charts: empty, or a directory with a trailing slash
     * @param created a sentence that names the generating command and its input
     */
    Report(List<Result> results, List<String> pictures, String link, String created) {
        this.results = List.copyOf(results);
        this.pictures = List.copyOf(pictures);
        this.link = link;
        this.made = created;
    }

    /** Returns the report as Markdown. */
    String text() {
        Markdown page = new Markdown();
        page.heading(1, "Braid compared with Apache Kafka, measured " + day());
        page.paragraph("The brokers were measured one at a time on the same machine with the same heap size. Values are"
                + " medians, with the minimum and maximum in parentheses. A ratio is Braid's median divided by"
                + " Kafka's, with the lowest and highest ratio of a single round; the less favorable of those held in"
                + " every round. *Rounds won* counts the rounds in which Braid was better. Medians within 5% of each"
                + " other and overlapping ranges count as no difference."
                + (quick() ? " **This was a quick run** with few, short measurements." : ""));
        List<Comparison> brokers = Comparison.of(results, ours(Side.BRAID), ours(Side.KAFKA));
        List<PartitionSeriesLines> allSeries = PartitionSeriesLines.of(results);
        verdicts(
                page,
                Stream.concat(brokers.stream(), allSeries.stream().flatMap(series -> series.comparisons().stream()))
                        .toList());
        brokers(page, "Brokers, with pre-encoded requests", result -> !result.client()
                .equals("kafka"));
        limit(page);
        brokers(page, "Brokers, with kafka-clients", result -> result.client().equals("kafka"));
        views(page);
        clients(page);
        allSeries.forEach(series -> series(page, series));
        failures(page);
        pictures(page);
        noise(page);
        compiling(page);
        machine(page);
        page.heading(2, "How this page was generated").paragraph(made);
        return page.text();
    }

    private static final List<String> HEAD =
            List.of("Workload", "Metric", "Braid", "Kafka", "Ratio", "Rounds won", "Verdict");

    private void brokers(Markdown page, String heading, Predicate<Result> client) {
        List<Comparison> all = Comparison.of(
                results, ours(Side.BRAID).and(client), ours(Side.KAFKA).and(client));
        if (!all.isEmpty()) {
            page.heading(2, heading).table(HEAD, rows(all));
        }
    }

    private void limit(Markdown page) {
        List<Comparison> all =
                Comparison.of(results, Side.BRAID::is, result -> result.broker().equals("limit")).stream()
                        .filter(one -> one.theirs().isPresent())
                        .toList();
        if (!all.isEmpty()) {
            page.heading(2, "The machine's limit")
                    .paragraph(
                            "A minimal server receives the same requests, appends them to files without validation or"
                                    + " fsync, and serves reads with sendfile.")
                    .table(List.of("Workload", "Metric", "Braid", "Limit", "Braid / limit"), rows(all));
        }
    }

    private void views(Markdown page) {
        List<Comparison> all =
                Comparison.of(results, result -> result.text("what").equals("view"), result -> result.text("what")
                        .equals("topic"));
        if (!all.isEmpty()) {
            page.heading(2, "Views").table(List.of("Workload", "Metric", "View", "Ordinary topic", "Ratio"), rows(all));
        }
    }

    private static Predicate<Result> ours(Side side) {
        return result -> side.is(result)
                && !result.client().equals("braid")
                && !result.workload().equals("views");
    }

    private static List<List<String>> rows(List<Comparison> comparisons) {
        List<List<String>> rows = new ArrayList<>();
        String last = "";
        for (Comparison one : comparisons) {
            rows.add(List.of(
                    one.title().equals(last) ? "" : one.title(),
                    one.metric().title(),
                    one.ours().map(Sample::text).orElse("none"),
                    one.theirs().map(Sample::text).orElse("none"),
                    one.ratioRangeText(),
                    one.roundsText(),
                    mark(one.verdict())));
            last = one.title();
        }
        return rows;
    }

    private static String mark(Comparison.Verdict verdict) {
        return switch (verdict) {
            case BETTER -> "better";
            case WORSE -> "**worse**";
            case NO_DIFFERENCE -> "no difference";
            case UNKNOWN -> "";
        };
    }

    private static void verdicts(Markdown page, List<Comparison> comparisons) {
        List<Comparison> worse =
                comparisons.stream().filter(Comparison::baselineWins).toList();
        List<String> better = named(comparisons, Comparison.Verdict.BETTER);
        List<String> same = named(comparisons, Comparison.Verdict.NO_DIFFERENCE);
        if (worse.isEmpty() && better.isEmpty() && same.isEmpty()) {
            return;
        }
        page.heading(2, "Where Kafka is better");
        if (worse.isEmpty()) {
            page.paragraph("Kafka has the better median in no row.");
        } else {
            page.table(HEAD, rows(worse));
        }
        page.heading(2, "Better than Apache Kafka");
        page.list(better.isEmpty() ? List.of("none") : better);
        if (!same.isEmpty()) {
            page.heading(2, "No difference").list(same);
        }
    }

    private static List<String> named(List<Comparison> comparisons, Comparison.Verdict verdict) {
        return comparisons.stream()
                .filter(one -> one.verdict() == verdict)
                .map(one -> one.title() + ": " + one.metric().title() + " x " + one.ratioText())
                .toList();
    }

    private void clients(Markdown page) {
        List<List<String>> rows = new ArrayList<>();
        for (Side side : Side.values()) {
            Comparison.of(
                            results.stream().filter(side::is).toList(),
                            result -> result.client().equals("braid"),
                            result -> result.client().equals("kafka"))
                    .stream()
                    .filter(one -> one.ours().isPresent())
                    .forEach(one -> rows.add(List.of(
                            one.title(),
                            side.title(),
                            one.metric().title(),
                            one.ours().map(Sample::text).orElse("none"),
                            one.theirs().map(Sample::text).orElse("none"),
                            one.ratioRangeText(),
                            mark(one.verdict()))));
        }
        if (!rows.isEmpty()) {
            page.heading(2, "Clients, on both brokers")
                    .paragraph("A ratio is the result with Braid's client divided by the result with kafka-clients.")
                    .table(
                            List.of(
                                    "Workload",
                                    "Broker",
                                    "Metric",
                                    "Braid's client",
                                    "kafka-clients",
                                    "Ratio",
                                    "Verdict"),
                            rows);
        }
    }

    private static void series(Markdown page, PartitionSeriesLines series) {
        page.heading(2, "Partition scaling: " + series.title()).table(series.head(), series.rows());
        for (Result stop : series.stops()) {
            String broker = stop.broker().equals(Side.BRAID.broker()) ? Side.BRAID.title() : Side.KAFKA.title();
            page.paragraph("**" + broker + " did not reach "
                    + Sample.number(stop.number("partitions").orElse(0)) + " partitions** and stopped at "
                    + Sample.number(stop.number("partitionsMade").orElse(0)) + ": " + stop.text("stopped"));
            page.code(stop.texts("logLines"));
        }
    }

    /** Lists the failed workloads that no later run completed. */
    private void failures(Markdown page) {
        List<String> failed = results.stream()
                .filter(result -> result.workload().equals("failed"))
                .filter(result -> results.stream()
                        .noneMatch(other -> other.workload().equals("done")
                                && List.of("case", "broker", "round").stream()
                                        .allMatch(name -> other.text(name).equals(result.text(name)))))
                .map(result -> result.title() + ", " + result.broker() + ", round " + result.text("round") + ": "
                        + result.text("problem"))
                .distinct()
                .toList();
        if (!failed.isEmpty()) {
            page.heading(2, "Failed measurements").list(failed);
        }
    }

    private void pictures(Markdown page) {
        if (!pictures.isEmpty()) {
            page.heading(2, "Pictures");
            pictures.forEach(
                    name -> page.paragraph("![" + name + "](" + link + name + ".svg) [PNG](" + link + name + ".png)"));
        }
    }

    /** Reports the background CPU load during the measurements. */
    private void noise(Markdown page) {
        List<Result> measured = results.stream()
                .filter(result -> result.number("otherCpuPercent").isPresent())
                .toList();
        if (measured.isEmpty()) {
            return;
        }
        Sample other = Sample.of(measured.stream()
                        .map(result -> result.number("otherCpuPercent").orElse(0))
                        .toList())
                .orElseThrow();
        page.heading(2, "Background load");
        page.paragraph("CPU used by other processes during the measurements, in percent of a core: median "
                + Sample.number(other.median()) + ", maximum " + Sample.number(other.max()) + ".");
        List<String> loud = measured.stream()
                .filter(result -> result.number("otherCpuPercent").orElse(0) > QUIET_PERCENT)
                .map(result -> result.title() + ", " + result.broker() + ", " + result.client() + " client: "
                        + Sample.number(result.number("otherCpuPercent").orElse(0)) + " %")
                .toList();
        if (!loud.isEmpty()) {
            page.paragraph("Above " + Sample.number(QUIET_PERCENT) + " %:").list(loud);
        }
    }

    /** Lists the measurements of brokers that were not warm yet. */
    private void compiling(Markdown page) {
        List<String> cold = results.stream()
                .filter(result -> result.number("jitPercentOfCpu").orElse(0) > WARM_JIT_PERCENT)
                .map(result -> "`" + result.caseName() + "`, " + result.broker() + ", round " + result.text("round")
                        + ": " + Sample.number(result.number("jitPercentOfCpu").orElse(0)) + "%")
                .toList();
        if (!cold.isEmpty()) {
            page.heading(2, "JIT compilation")
                    .paragraph("In these measurements, compilation used more than " + Sample.number(WARM_JIT_PERCENT)
                            + "% of the broker's CPU time:")
                    .list(cold);
        }
    }

    private void machine(Markdown page) {
        results.stream()
                .filter(result -> result.workload().equals("machine"))
                .findFirst()
                .ifPresent(machine -> {
                    page.heading(2, "Machine");
                    List<List<String>> rows = new ArrayList<>();
                    machine.members().forEach((name, value) -> {
                        if (!List.of("workload", "at").contains(name)) {
                            rows.add(List.of(name, String.valueOf(value)));
                        }
                    });
                    page.table(List.of("what", "value"), rows);
                });
        List<Result> settings = results.stream()
                .filter(result -> result.workload().equals("settings"))
                .toList();
        if (!settings.isEmpty()) {
            page.heading(2, "Settings");
            page.paragraph("All other settings have their default values.");
            page.table(
                    List.of("nodes", "started with"),
                    settings.stream()
                            .map(one -> List.of(one.text("name"), "`" + String.join(" ", one.texts("settings")) + "`"))
                            .toList());
        }
        List<List<String>> commands = results.stream()
                .filter(result -> !result.text("command").isEmpty())
                .map(result -> List.of(result.title(), "`" + result.text("command") + "`"))
                .distinct()
                .toList();
        if (!commands.isEmpty()) {
            page.table(List.of("load", "command"), commands);
        }
    }

    private String day() {
        return results.stream()
                .map(result -> result.text("at"))
                .filter(at -> at.length() >= 10)
                .map(at -> at.substring(0, 10))
                .findFirst()
                .orElse("at an unknown time");
    }

    private boolean quick() {
        return results.stream().anyMatch(result -> result.text("quick").equals("true"));
    }

    /** Returns whether the lines contain any measurement. */
    static boolean hasFigures(List<Result> results) {
        return results.stream()
                .anyMatch(result -> !ReportedMetric.of(result.workload()).isEmpty()
                        || result.workload().equals("partitions"));
    }
}
