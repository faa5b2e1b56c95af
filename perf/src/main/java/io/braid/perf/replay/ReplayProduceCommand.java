package io.braid.perf.replay;

import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.Range;
import io.braid.perf.measure.ResultLine;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf replay produce}: measures write throughput, or acknowledgment latency at a fixed rate. */
@Command(
        name = "produce",
        showDefaultValues = true,
        description = {
            "Replay idempotent Produce requests with acks=all, and check every offset.",
            "The warm-up and the measurement each end early when they have written --gb."
        })
final class ReplayProduceCommand extends ReplayLoad {
    @Range(min = 0, max = 1_000_000)
    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Send N single records per second and measure their latency; 0 sends batches at full speed.")
    private int rate;

    private final LatencyRecorder acknowledged = new LatencyRecorder();
    private final LatencyRecorder late = new LatencyRecorder();

    @Override
    String workload() {
        return rate == 0 ? "replay-produce" : "replay-latency";
    }

    @Override
    void validate() {
        super.validate();

        if (rate > 0) {
            rejectWith("--rate", "--batch", "--batches");
            long bytes = (long) rate * size * Math.max(seconds, warmUpSeconds);
            require(bytes <= maxBytes(), "--rate " + rate + " would write " + bytes + " bytes in one step; raise --gb");
        }
    }

    @Override
    RequestShape shape() {
        RequestShape full = super.shape();
        return rate == 0 ? full : new RequestShape(size, 1, 1, full.compression());
    }

    @Override
    void warmUp(Generator generator) throws IOException, InterruptedException {
        Duration time = Duration.ofSeconds(warmUpSeconds);
        if (rate == 0) {
            generator.produce(time, maxBytes());
        } else {
            generator.produceAtRate(time, rate, new LatencyRecorder(), new LatencyRecorder());
        }
    }

    @Override
    Traffic measure(Generator generator) throws IOException, InterruptedException {
        Duration time = Duration.ofSeconds(seconds);
        return rate == 0
                ? generator.produce(time, maxBytes())
                : generator.produceAtRate(time, rate, acknowledged, late);
    }

    @Override
    void putDetails(ResultLine line) {
        if (rate > 0) {
            acknowledged.putInto(line.put("rate", rate).put("latencyFrom", "due"), "");
            late.putInto(line, "late");
        }
    }
}
