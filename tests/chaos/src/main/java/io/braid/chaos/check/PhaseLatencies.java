package io.braid.chaos.check;

import io.braid.chaos.history.Op;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Send latencies per phase of a run. A fault note starts and names a phase. Sends before the first phase are ignored.
 */
public final class PhaseLatencies implements Consumer<Op> {
    private record Phase(String name, long beganMs) {}

    private final List<Phase> phases = new ArrayList<>();
    private final Map<String, List<Integer>> latencies = new LinkedHashMap<>();

    /** Returns a latency quantile of a phase's sends in milliseconds, or 0 if the phase has none. */
    public int quantileMs(String phase, double part) {
        List<Integer> all = new ArrayList<>(latencies.getOrDefault(phase, List.of()));
        all.sort(null);
        return all.isEmpty() ? 0 : all.get((int) Math.min(all.size() - 1, Math.ceil(part * all.size()) - 1));
    }

    @Override
    public void accept(Op op) {
        if (op instanceof Op.Send send) {
            onSend(send);
        } else if (op instanceof Op.Note note) {
            onNote(note);
        }
    }

    private void onSend(Op.Send send) {
        for (int i = phases.size() - 1;
                i >= 0;
                i--) { // Use the send time, because a send that one phase delays may complete in the next.
            if (send.sentMs() >= phases.get(i).beganMs()) {
                latencies.get(phases.get(i).name()).add((int) (send.atMs() - send.sentMs()));
                return;
            }
        }
    }

    private void onNote(Op.Note note) {
        if (note.kind() == Op.Note.Kind.FAULT) {
            phases.add(new Phase(note.text(), note.atMs()));
            latencies.putIfAbsent(note.text(), new ArrayList<>());
        }
    }
}
