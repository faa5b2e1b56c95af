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
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code braid perf produce}: measures one producer at full speed or at a fixed rate. */
@Command(
        name = "produce",
        description = {
            "Measure one producer that sends records without keys, at full speed or at a fixed --rate.",
            "Prints a JSON line with throughput, broker and client CPU, and latency. Latency is measured"
                    + " from the send for one record in 16 or, with --rate, from the scheduled time of every"
                    + " record."
        })
public final class ProduceLoadCommand extends LoadCommand {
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
        try (LoadProducer producer = producer(options)) {
            Feed feed = Feed.even(producer, topics, load().size(), failures);
            feed.fetchMetadata();
            progress(topics, "warm-up", feed::sent).during(() -> {
                run(feed, load().warmUpSeconds(), new SendLatencies());
                producer.flush();
            });
            long before = feed.sent();
            UsageWindow window = UsageWindow.start(load().pids());
            progress(topics, "measured", feed::sent).during(() -> {
                run(feed, load().seconds(), times);
                producer.flush();
            });
            UsageWindow.Usage usage = window.stop();
            long records = feed.sent() - before;
            ResultLine line = line(session, topics, rep);
            options.putInto(line, load());
            putThroughput(line, records, usage.seconds());
            failures.putInto(line);
            times.putInto(line, load().rate() > 0);
            usage.putInto(line, records, records * load().size());
            line.putAll(producer.figures());
            putBrokers(line);
            print(line);
        }
        return failures.count() == 0;
    }
}
