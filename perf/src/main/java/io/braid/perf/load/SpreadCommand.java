package io.braid.perf.load;

import io.braid.perf.measure.ClientMemory;
import io.braid.perf.measure.Driver;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.load.Feed;
import io.braid.perf.measure.load.LoadProducer;
import java.io.IOException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SplittableRandom;
import picocli.CommandLine.Command;

/** {@code braid perf spread}: measures one producer that sends each record to a random partition. */
@Command(
        name = "spread",
        description = {
            "Measure one producer that sends each record to a random one of up to 1,000,000 partitions"
                    + " (--partitions 1,1000,1000000), at full speed or at a fixed --rate, within --buffer bytes of"
                    + " memory.",
            "Prints one JSON line per partition count with throughput, latency, CPU, and the peak usage"
                    + " of the producer buffer, the heap and direct memory. Exits with 1 if a record fails or the"
                    + " buffer exceeds --buffer."
        })
public final class SpreadCommand extends LoadCommand {
    private static final long SEED = 3;
    private static final long SAMPLE_MS = 100;

    @Override
    void measure(ResultLine line) throws IOException {
        SplittableRandom random = new SplittableRandom(SEED);
        try (LoadProducer producer = producer(settings());
                Driver sampler = new Driver()) {
            Map<String, Long> peaks = Collections.synchronizedMap(new LinkedHashMap<>());
            sample(producer, peaks);
            sampler.every("perf-memory", SAMPLE_MS, () -> sample(producer, peaks));
            Feed feed = new Feed(producer, topics, size, () -> random.nextInt(topics.partitions()), failures);
            long learnedNs = System.nanoTime();
            feed.fetchMetadata();
            line.put("learnTopicsSeconds", (System.nanoTime() - learnedNs) / 1e9);
            produce(producer, feed, false, line); // The buffer stays in its steady state.
            line.put("withinBuffer", check(peaks.get("bufferedBytesMax") <= options.bufferBytes));
            print(line.putAll(peaks)
                    .put("clientHeapLimitBytes", Runtime.getRuntime().maxMemory()));
        }
    }

    /** Raises the peaks to the current memory usage. The heap includes garbage. */
    private static void sample(LoadProducer producer, Map<String, Long> peaks) {
        ClientMemory now = ClientMemory.now();
        peaks.merge("bufferedBytesMax", producer.bufferedBytes(), Math::max);
        peaks.merge("clientHeapBytesMax", now.heapBytes(), Math::max);
        peaks.merge("clientDirectBytesMax", now.directBytes(), Math::max);
        peaks.merge("clientRssBytesMax", now.rssBytes(), Math::max);
    }
}
