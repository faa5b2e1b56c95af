package io.braid.perf.load;

import io.braid.perf.measure.Feed;
import io.braid.perf.measure.LoadProducer;
import io.braid.perf.measure.LoadSession;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.SendFailures;
import io.braid.perf.measure.SendLatencies;
import io.braid.perf.measure.UsageWindow;
import java.io.IOException;
import java.util.SplittableRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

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

    @Mixin
    private ProducerOptions options;

    @Override
    void validate() {
        options.validate(spec);
    }

    @Override
    boolean measure(LoadSession session, LoadTopics topics, int rep) throws IOException {
        SendFailures failures = new SendFailures();
        SendLatencies times = new SendLatencies();
        SplittableRandom random = new SplittableRandom(SEED);
        try (LoadProducer producer = producer(options);
                MemoryPeak peak = new MemoryPeak(producer::bufferedBytes)) {
            Feed feed = new Feed(producer, topics, load().size(), () -> random.nextInt(topics.partitions()), failures);
            long learnedNs = System.nanoTime();
            feed.fetchMetadata();
            double learnSeconds = (System.nanoTime() - learnedNs) / 1e9;
            progress(topics, "warm-up", feed::sent)
                    .during(() -> run(feed, load().warmUpSeconds(), new SendLatencies()));
            // Do not flush: the buffer stays in its steady state, and timing ends when the last record is
            // acknowledged.
            long before = feed.sent();
            UsageWindow window = UsageWindow.start(load().pids());
            progress(topics, "measured", feed::sent).during(() -> {
                run(feed, load().seconds(), times);
                producer.flush();
            });
            UsageWindow.Usage usage = window.stop();
            long records = feed.sent() - before;
            boolean within = peak.bufferedBytes() <= options.bufferBytes();
            ResultLine line = line(session, topics, rep);
            options.putInto(line, load());
            line.put("learnTopicsSeconds", learnSeconds);
            putThroughput(line, records, usage.seconds());
            failures.putInto(line);
            times.putInto(line, load().rate() > 0);
            usage.putInto(line, records, records * load().size());
            line.put("withinBuffer", within);
            peak.putInto(line);
            line.putAll(producer.figures());
            putBrokers(line);
            print(line);
            return within && failures.count() == 0;
        }
    }
}
