package io.braid.perf.balance;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.perf.measure.Range;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.load.FixedSchedule;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf balance hot}. It takes the loads from the brokers' append counters, not from the balancer. */
@Command(
        name = "hot",
        description = "Send 80%% of the load to four partitions of one shard. Exits with 1 unless the busiest"
                + " broker's traffic comes within 20%% of the mean in time, and nothing moves afterward.")
final class HotCommand extends BalanceScenario {
    private static final int PARTITIONS = 300;
    private static final int HOT = 4;
    private static final int SAMPLE_SECONDS = 30;
    private static final double GOAL = 1.2;

    @Option(names = "--seconds", description = "Time for balancing.")
    private int seconds = 300;

    @Range(min = 0)
    @Option(names = "--quiet-seconds", description = "Time without a move after that.")
    private int quietSeconds = 1_800;

    private final byte[] value = new byte[64 << 10];
    private final List<Integer> hot = new ArrayList<>();
    private final List<Integer> others = new ArrayList<>();
    private final double[] appended = new double[NODES];
    private String topic;
    private FixedSchedule schedule;
    private int writes;

    @Override
    boolean measure(ResultLine line) throws Exception {
        topic = create("hot", PARTITIONS);
        JsonNode partitions =
                get("topics/" + topic + "/partitions?limit=" + PARTITIONS).get("partitions");
        for (JsonNode partition : partitions) {
            boolean heats = hot.size() < HOT
                    && partition.get("shard").equals(partitions.get(0).get("shard"));
            (heats ? hot : others).add(partition.get("partition").asInt());
        }
        schedule = new FixedSchedule(System.nanoTime(), WRITES_PER_SECOND);
        double share = sample();
        line.put("trafficPeakBefore", trafficPeak(share)).put("leaderPeakBefore", NODES * share);
        int balancedAfter = -1;
        while (elapsed() < seconds) {
            share = sample();
            balancedAfter = trafficPeak(share) > GOAL ? -1 : balancedAfter < 0 ? elapsed() : balancedAfter;
        }
        Map<String, Long> moves = moves();
        line.put("balancedAfterS", balancedAfter)
                .put("trafficPeakAfter", trafficPeak(share))
                .put("leaderPeakAfter", NODES * share)
                .putAll(moves);
        while (elapsed() - seconds < quietSeconds) {
            share = Math.max(share, sample());
        }
        boolean quiet = moves().equals(moves);
        line.put("quietSeconds", quietSeconds).put("quiet", quiet).put("highestTrafficPeakAfter", trafficPeak(share));
        return balancedAfter >= 0 && quiet;
    }

    private int elapsed() {
        return writes / WRITES_PER_SECOND;
    }

    /** Every broker receives each byte, and the leader also sends it to both followers. */
    private static double trafficPeak(double leaderShare) {
        return (1 + (NODES - 1) * leaderShare) / (1 + (NODES - 1.0) / NODES);
    }

    /** Writes for a while, and returns the largest fraction of the bytes that one broker appended as the leader. */
    private double sample() throws IOException {
        for (int i = 0; i < SAMPLE_SECONDS * WRITES_PER_SECOND; i++) {
            schedule.await(++writes);
            hot.forEach(partition -> send(topic, partition, value));
            send(topic, others.get(writes % others.size()), value);
        }
        flush();
        double most = 0;
        double total = 0;
        for (int i = 0; i < NODES; i++) {
            double more = metric(i + 1, "braid_log_append_bytes_total") - appended[i];
            appended[i] += more;
            most = Math.max(most, more);
            total += more;
        }
        log(String.format(
                Locale.ROOT,
                "%d s: traffic peak %.3f, leader peak %.3f, %s",
                elapsed(),
                trafficPeak(most / total),
                NODES * most / total,
                moves()));
        return most / total;
    }
}
