package io.braid.perf.load;

import io.braid.perf.measure.ChildProcess;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.load.Feed;
import io.braid.perf.measure.load.FixedSchedule;
import io.braid.perf.measure.load.LoadProducer;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.measure.load.SendLatencies;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import picocli.CommandLine.Option;

/** Compares the latency of a producer at a fixed rate alone and alongside the clients of another process. */
abstract class InterferenceCommand extends LoadCommand {
    private static final int CHECKS_PER_SECOND = 20;

    /** Activates the other process, and returns the producer's latencies meanwhile. */
    interface Interference {
        SendLatencies run(ChildProcess other) throws IOException;
    }

    private Feed feed;

    @Option(names = "--background-topics", hidden = true)
    private String backgroundTopics;

    @Option(names = "--background-partitions", hidden = true)
    private int backgroundPartitions;

    /** Runs in the other process, on existing {@link #topics}, and calls {@link ChildProcess#serve}. */
    abstract void runInBackground() throws Exception;

    @Override
    protected final void run() throws Exception {
        rate = rate == 0 ? DEFAULT_RATE : rate;
        if (backgroundTopics == null) {
            super.run();
        } else {
            topics = layout(backgroundTopics, backgroundPartitions);
            runInBackground();
        }
    }

    /** Runs both phases and prints the line. The other process runs the same command line, on the given topics. */
    final void compare(ResultLine line, LoadTopics others, Interference interference) throws IOException {
        List<String> arguments =
                new ArrayList<>(spec.root().commandLine().getParseResult().expandedArgs());
        arguments.add(1, "--background-topics=" + others.prefix());
        arguments.add(1, "--background-partitions=" + others.partitions());
        try (ChildProcess other = ChildProcess.inBackground(arguments);
                LoadProducer producer = producer(settings())) {
            feed = feed(producer);
            log("alone");
            sendFor(time.warmUpSeconds);
            SendLatencies alone = sendFor(time.seconds);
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
        FixedSchedule schedule = new FixedSchedule(System.nanoTime(), rate);
        int perCheck = Math.max(1, rate / CHECKS_PER_SECOND);
        long next = 0;
        do {
            feed.onSchedule(schedule, next, perCheck, times);
            next += perCheck;
        } while (!over.getAsBoolean());
        return times;
    }
}
