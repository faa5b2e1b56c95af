package io.braid.chaos.check;

import io.braid.chaos.history.Op;
import io.braid.perf.measure.Sample;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Send latencies per phase of a run. A fault note starts and names a phase. Sends before the first phase are ignored.
 */
public final class PhaseLatencies implements Consumer<Op> {

    private final NavigableMap<Long, String> phasesByStartMs = new TreeMap<>();
    private final Map<String, List<Integer>> latencies = new LinkedHashMap<>();

    /** Returns a latency quantile of a phase's sends in milliseconds, or 0 if the phase has none. */
    public int quantileMs(String phase, double part) {
        List<Integer> all = latencies.getOrDefault(phase, List.of(0));
        return (int)
                Sample.percentile(all.stream().mapToDouble(ms -> ms).sorted().toArray(), 100 * part);
    }

    @Override
    public void accept(Op op) {
        if (op instanceof Op.Note note && note.kind() == Op.Note.Kind.FAULT) {
            phasesByStartMs.put(note.atMs(), note.text());
        } else if (op instanceof Op.Send send && phasesByStartMs.floorKey(send.sentMs()) != null) {
            // Use the send time, because a send that one phase delays may complete in the next.
            String phase = phasesByStartMs.floorEntry(send.sentMs()).getValue();
            latencies.computeIfAbsent(phase, name -> new ArrayList<>()).add((int) (send.atMs() - send.sentMs()));
        }
    }
}
