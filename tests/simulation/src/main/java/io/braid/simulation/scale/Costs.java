package io.braid.simulation.scale;

import io.braid.protocol.json.Fields;
import java.util.Map;

/**
 * CPU costs in nanoseconds. Where possible, {@link CostMeasurement} measures them on the production code in the same
 * run. The remaining costs are constants, as are all costs in a reproducible run.
 *
 * @param messageNs sending or receiving a message, including system call, framing and dispatch; a constant
 * @param raftEntryNs the active controller's time per pipelined Raft entry; a constant
 * @param command applying a command and building the next image, by record count
 * @param feedNs finding the changes after a version on the controller's thread
 * @param encode encoding a delta response, by size
 * @param apply decoding and applying a delta on a broker, by record count
 * @param difference comparing two images, by record count
 * @param watch building and encoding a watch response, by size
 * @param route decoding and applying a watch response on a client, by size
 * @param heartbeatNs handling a heartbeat on a controller; a constant
 */
record Costs(
        long messageNs,
        long raftEntryNs,
        Linear command,
        long feedNs,
        Linear encode,
        Linear apply,
        Linear difference,
        Linear watch,
        Linear route,
        long heartbeatNs) {

    /** A fixed cost plus a cost per item. */
    record Linear(double fixedNs, double eachNs) {
        long of(long count) {
            return Math.round(fixedNs + eachNs * count);
        }

        /** Fits a line through two measurements, with both coefficients at least zero. */
        static Linear through(long fewer, long fewerNs, long more, long moreNs) {
            double each = more == fewer ? 0 : Math.max(0, (double) (moreNs - fewerNs) / (more - fewer));
            return new Linear(Math.max(0, fewerNs - each * fewer), each);
        }

        private Map<String, Object> describe() {
            return Fields.of("fixedNs", ResultFields.rounded(fixedNs)).with("eachNs", ResultFields.rounded(eachNs));
        }
    }

    /** Constant costs that approximate measurements on two shared cores in 2024. */
    static final Costs STATED = new Costs(
            5_000,
            20_000,
            new Linear(200_000, 2_000),
            1_000,
            new Linear(1_000, 0.5),
            new Linear(5_000, 1_000),
            new Linear(10_000, 100),
            new Linear(5_000, 3),
            new Linear(5_000, 5),
            3_000);

    Map<String, Object> describe() {
        return Fields.of("messageNs", messageNs)
                .with("raftEntryNs", raftEntryNs)
                .with("command", command.describe())
                .with("feedNs", feedNs)
                .with("encodeByByte", encode.describe())
                .with("applyByRecord", apply.describe())
                .with("differenceByRecord", difference.describe())
                .with("watchByByte", watch.describe())
                .with("routeByByte", route.describe())
                .with("heartbeatNs", heartbeatNs);
    }
}
