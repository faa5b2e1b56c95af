package io.braid.controller.balance;

import io.braid.protocol.json.Fields;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * The automatic balancer's view of the cluster, and its recent decisions.
 *
 * @param mode on, advise or off
 * @param state off, waiting, moving, unbalanced or balanced
 * @param notes the reasons why the balancer waits or cannot help
 * @param brokers the loads of the running, uncordoned brokers once the moves in progress have completed
 * @param decisions newest first
 */
public record BalancerStatus(
        String mode, String state, List<String> notes, List<Broker> brokers, List<Entry> decisions) {
    public static final BalancerStatus NONE = new BalancerStatus("", "", List.of(), List.of(), List.of());

    public BalancerStatus {
        notes = List.copyOf(notes);
        brokers = List.copyOf(brokers);
        decisions = List.copyOf(decisions);
    }

    /**
     * The load of a broker.
     *
     * @param traffic bytes per second, including replication
     * @param diskPercent the usage of its fullest disk
     */
    public record Broker(int id, long traffic, long bytes, int diskPercent) {
        /** Returns the fields that the command line and the HTTP API show. */
        public Map<String, Object> fields() {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("broker", id);
            fields.put("trafficBytesPerSecond", traffic);
            fields.put("bytes", bytes);
            fields.put("diskPercent", diskPercent);
            return fields;
        }
    }

    /**
     * A decision.
     *
     * @param outcome {@link #ADVISED}, {@link #STARTED}, or "failed: " and the cause
     */
    public record Entry(long timeMs, Remedy remedy, String outcome) {
        public static final String ADVISED = "advised";
        public static final String STARTED = "started";

        /** Returns the fields that the command line and the HTTP API show. */
        public Map<String, Object> fields() {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("time", timeMs);
            fields.put("kind", remedy.kind().label());
            fields.put("shard", remedy.shardId());
            fields.put("bytes", remedy.bytes());
            fields.put("action", remedy.action());
            fields.put("reason", remedy.reason());
            fields.put("outcome", outcome);
            return fields;
        }
    }

    /** Returns the fields that the command line and the HTTP API show. */
    public Fields fields() {
        return Fields.of("mode", mode)
                .with("state", state)
                .with("notes", notes)
                .with("brokers", brokers.stream().map(Broker::fields))
                .with("decisions", decisions.stream().map(Entry::fields));
    }

    public BalancerStatus withDecisions(List<Entry> entries) {
        return new BalancerStatus(mode, state, notes, brokers, entries);
    }

    /** Returns the highest load of a broker divided by the mean, or 0 if there is no load. */
    public double peak(ToLongFunction<Broker> load) {
        LongSummaryStatistics all = brokers.stream().mapToLong(load).summaryStatistics();
        return all.getSum() == 0 ? 0 : all.getMax() / all.getAverage();
    }
}
