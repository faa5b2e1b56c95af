package io.braid.perf.report;

import io.braid.perf.measure.ReportedMetric;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Sample;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** A result line of a comparison, with the names under which the report shows it. */
final class Result extends ResultLine {
    /** A round that failed and was repeated appears after later rounds in the file. */
    static final Comparator<Result> BY_ROUND = Comparator.comparingDouble(line -> line.number("round"));

    Result(Map<String, ?> fields) {
        super(fields);
    }

    String workload() {
        return string("workload");
    }

    /** Returns the name for {@code compare --only}, followed by the partition count within a series. */
    String caseName() {
        String name = has("case") ? string("case") : workload();
        if (workload().equals("partitions")) {
            return name + " (" + Sample.number(number("partitions")) + ")";
        }
        return client().equals("braid") ? name + "-own-client" : name;
    }

    /** Returns whether the line has the figures of a completed round. */
    boolean isMeasurement() {
        return !ReportedMetric.of(workload()).isEmpty()
                && string("stopped").isEmpty()
                && !List.of("latency", "ratio").contains(string("what"));
    }

    /** Names the broker, and in the view workload the source that it read. */
    String subject() {
        String server = Side.BRAID.is(this) ? "Braid" : Side.KAFKA.is(this) ? "Kafka" : broker();
        return string("what").isEmpty() ? server : server + ", " + string("what");
    }

    /** Returns the display name of the case. */
    String title() {
        return has("title") ? string("title") : caseName();
    }

    /** Returns a key that is equal for the results of the same round and repetition. */
    String turn() {
        return string("round") + " " + string("rep");
    }

    /** Returns {@code braid}, {@code kafka} or {@code limit}. */
    String broker() {
        return string("broker");
    }

    /** Returns the client library or generator, which is {@code kafka} by default. */
    String client() {
        return has("client") ? string("client") : "kafka";
    }

    /** Returns a list field as strings, or an empty list if it is missing. */
    List<String> texts(String name) {
        return fields().get(name) instanceof List<?> list
                ? list.stream().map(String::valueOf).toList()
                : List.of();
    }
}
