package io.braid.perf.measure.load;

import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.ResultLine;

/**
 * The latencies of a producer workload.
 *
 * @param acknowledged the time from the send, or from the scheduled time, to the acknowledgment
 * @param late the delay between the scheduled time and the send, caused by a full buffer or a busy machine
 */
public record SendLatencies(LatencyRecorder acknowledged, LatencyRecorder late) {
    public SendLatencies() {
        this(new LatencyRecorder(), new LatencyRecorder());
    }

    /**
     * Adds {@code latencyFrom} (send or due), the latency percentiles and, at a fixed rate, the {@code late}
     * percentiles.
     */
    public void putInto(ResultLine line, boolean onSchedule) {
        line.put("latencyFrom", onSchedule ? "due" : "send");
        acknowledged.putInto(line, "");
        if (onSchedule) {
            late.putInto(line, "late");
        }
    }
}
