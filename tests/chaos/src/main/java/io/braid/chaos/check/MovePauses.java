package io.braid.chaos.check;

import io.braid.perf.measure.Sample;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Measures moves from the view of a producer that runs one transaction after another. The pause of a move is the longest
 * gap between the ends of two transactions that overlaps the move, so it includes one transaction. Thread-safe.
 */
public final class MovePauses {
    private final List<Long> endsMs = new ArrayList<>();
    private final List<Move> moves = new ArrayList<>();

    private record Move(long fromMs, long toMs) {}

    public synchronized void onTransactionEnded(long atMs) {
        endsMs.add(atMs);
    }

    public synchronized void onMoved(long fromMs, long toMs) {
        moves.add(new Move(fromMs, toMs));
    }

    public synchronized int transactions() {
        return endsMs.size();
    }

    public synchronized int moves() {
        return moves.size();
    }

    /** Returns a quantile of the pauses, or 0 without moves. */
    public synchronized long pauseMs(double quantile) {
        ToLongFunction<Move> pause =
                move -> gaps(move.fromMs(), move.toMs()).max().orElse(0);
        return quantile(moves.stream().mapToLong(pause), quantile);
    }

    /** Returns the median of all gaps. */
    public synchronized long usualGapMs() {
        return quantile(gaps(0, Long.MAX_VALUE), 0.5);
    }

    private LongStream gaps(long fromMs, long toMs) {
        return IntStream.range(1, endsMs.size())
                .filter(i -> endsMs.get(i) > fromMs && endsMs.get(i - 1) < toMs)
                .mapToLong(i -> endsMs.get(i) - endsMs.get(i - 1));
    }

    private static long quantile(LongStream values, double quantile) {
        double[] sorted = values.sorted().asDoubleStream().toArray();
        return sorted.length == 0 ? 0 : (long) Sample.percentile(sorted, 100 * quantile);
    }
}
