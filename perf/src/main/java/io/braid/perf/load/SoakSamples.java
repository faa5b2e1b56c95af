package io.braid.perf.load;

import io.braid.perf.measure.ClientMemory;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Trend;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** Samples of the client's memory usage between soak rounds, and their growth. Owned by one thread. */
final class SoakSamples {
    private static final int MOST_PRINTED = 100;
    private static final double MIB = 1 << 20;

    private record Sample(double second, ClientMemory memory) {}

    /**
     * The allowed growth over the whole run.
     *
     * @param rssBytes the limit for resident memory, which also grows with JIT compilation
     */
    record Bounds(double heapBytes, double directBytes, double rssBytes, double threads) {}

    private final List<Sample> samples = new ArrayList<>();

    void add(double second, ClientMemory memory) {
        samples.add(new Sample(second, memory));
    }

    boolean enough() {
        return samples.size() >= Trend.MIN_VALUES;
    }

    int size() {
        return samples.size();
    }

    /** Describes the growth that exceeds its limit, or returns an empty string. */
    String problem(Bounds bounds) {
        String problem = excess("heap grew by %.1f MiB; ", ClientMemory::heapBytes, bounds.heapBytes(), MIB)
                + excess("direct memory grew by %.1f MiB; ", ClientMemory::directBytes, bounds.directBytes(), MIB)
                + excess("resident memory grew by %.1f MiB; ", ClientMemory::rssBytes, bounds.rssBytes(), MIB)
                + excess("threads grew by %.1f; ", ClientMemory::threads, bounds.threads(), 1);
        return problem.trim();
    }

    private String excess(String format, ToLongFunction<ClientMemory> figure, double bound, double unit) {
        double growth = growth(figure);
        return growth > bound ? String.format(Locale.ROOT, format, growth / unit) : "";
    }

    private double growth(ToLongFunction<ClientMemory> figure) {
        double[] seconds = samples.stream().mapToDouble(Sample::second).toArray();
        double[] values = samples.stream()
                .mapToDouble(sample -> figure.applyAsLong(sample.memory()))
                .toArray();
        return Trend.of(seconds, values).growth();
    }

    /** Adds the growth of each metric and its samples, downsampling long series. */
    void putInto(ResultLine line) {
        line.put("samples", samples.size());
        put(line, "heapBytes", ClientMemory::heapBytes);
        put(line, "directBytes", ClientMemory::directBytes);
        put(line, "rssBytes", ClientMemory::rssBytes);
        put(line, "threads", ClientMemory::threads);
        line.put("sampledAtS", thinned(Sample::second));
    }

    private void put(ResultLine line, String name, ToLongFunction<ClientMemory> figure) {
        String upper = Character.toUpperCase(name.charAt(0)) + name.substring(1);
        if (enough()) {
            line.put("client" + upper + "Growth", growth(figure));
        }
        line.put("client" + upper, thinned(sample -> figure.applyAsLong(sample.memory())));
    }

    private <T> List<T> thinned(Function<Sample, T> figure) {
        int stride = (samples.size() + MOST_PRINTED - 1) / MOST_PRINTED;
        return IntStream.iterate(0, i -> i < samples.size(), i -> i + stride)
                .mapToObj(samples::get)
                .map(figure)
                .toList();
    }
}
