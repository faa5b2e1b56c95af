package io.braid.perf.load;

import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.load.LoadProducer;
import java.io.IOException;
import picocli.CommandLine.Command;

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

    @Override
    void measure(ResultLine line) throws IOException {
        try (LoadProducer producer = producer(settings())) {
            produce(producer, feed(producer), true, line);
            print(line);
        }
    }
}
