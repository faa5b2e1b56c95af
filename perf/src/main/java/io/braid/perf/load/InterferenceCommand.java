package io.braid.perf.load;

import io.braid.perf.measure.Feed;
import io.braid.perf.measure.FixedSchedule;
import io.braid.perf.measure.LoadProducer;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.SendLatencies;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Compares the latency of a producer at a fixed rate alone and alongside the clients of another process. */
abstract class InterferenceCommand extends LoadCommand {
    private static final int CHECKS_PER_SECOND = 20;

    /** Activates the other process, and returns the producer's latencies meanwhile. */
    interface Interference {
        SendLatencies run(ClientProcess other) throws IOException;
    }

    private Feed feed;

    @Override
    void validate() {
        load.setDefaultRate(DEFAULT_RATE);
    }

    /** Runs both phases and prints the line. The other process runs a hidden subcommand. */
    final void compare(ResultLine line, String command, List<String> arguments, Interference interference)
            throws IOException {
        try (ClientProcess other = ClientProcess.start(load.brokers(), command, arguments);
                LoadProducer producer = producer()) {
            feed = feed(producer);
            log("alone");
            sendFor(load.warmUpSeconds());
            SendLatencies alone = sendFor(load.seconds());
            SendLatencies beside = interference.run(other);
            producer.flush();
            alone.acknowledged().putInto(line, "alone");
            beside.acknowledged().putInto(line, "beside");
            failures.putInto(line);
            print(line);
        }
    }

    final void flush() {
        feed.flush();
    }

    final SendLatencies sendFor(int seconds) {
        long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        return sendUntil(() -> System.nanoTime() - endNs >= 0);
    }

    /** Sends at least a few records, and continues until the condition holds. */
    final SendLatencies sendUntil(BooleanSupplier over) {
        SendLatencies times = new SendLatencies();
        FixedSchedule schedule = new FixedSchedule(System.nanoTime(), load.rate());
        int perCheck = Math.max(1, load.rate() / CHECKS_PER_SECOND);
        long next = 0;
        do {
            feed.onSchedule(schedule, next, perCheck, times);
            next += perCheck;
        } while (!over.getAsBoolean());
        return times;
    }
}
