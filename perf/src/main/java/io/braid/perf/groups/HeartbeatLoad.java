package io.braid.perf.groups;

import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.wire.Api;
import io.braid.perf.wire.Connection;
import io.braid.perf.wire.RequestWindow;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Pipelines the heartbeats of many members over one connection. Owned by one thread; blocks. */
final class HeartbeatLoad {
    private static final Api<ConsumerGroupHeartbeatResponseData> HEARTBEAT =
            Api.of(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, ConsumerGroupHeartbeatResponseData::new);
    private static final int IN_FLIGHT = 16;
    private static final long RETRY_MS = 50;
    private static final long JOIN_LIMIT_NS = TimeUnit.MINUTES.toNanos(3);

    private final RequestWindow window;
    private final List<HeartbeatMember> members;
    private boolean retriableError;

    /** Uses a connection to the broker that coordinates all the groups. */
    HeartbeatLoad(Connection connection, List<HeartbeatMember> members) {
        this.window = new RequestWindow(connection, HEARTBEAT, IN_FLIGHT);
        this.members = List.copyOf(members);
    }

    /**
     * Sends heartbeats until all members have joined and acknowledged their assignments.
     *
     * @throws IOException if a member has not joined after three minutes
     */
    void join() throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + JOIN_LIMIT_NS;
        List<HeartbeatMember> open = members;
        LatencyRecorder ignored = new LatencyRecorder();
        while (!open.isEmpty()) {
            retriableError = false;
            for (HeartbeatMember member : open) {
                send(member, ignored);
            }
            window.drain();
            open = open.stream().filter(member -> !member.joined()).toList();
            if (System.nanoTime() - deadlineNs >= 0) {
                throw new IOException(open.size() + " members have not joined after three minutes");
            }
            if (retriableError) {
                TimeUnit.MILLISECONDS.sleep(RETRY_MS);
            }
        }
    }

    /**
     * Sends heartbeats for all members in turn, as fast as the broker responds.
     *
     * @return the number of heartbeats sent
     */
    long beat(long lengthNs, LatencyRecorder took) throws IOException {
        long endNs = System.nanoTime() + lengthNs;
        long count = 0;
        while (System.nanoTime() - endNs < 0) {
            send(members.get((int) (count++ % members.size())), took);
        }
        window.drain();
        return count;
    }

    /** Sends one heartbeat. */
    private void send(HeartbeatMember member, LatencyRecorder took) throws IOException {
        window.send(member.next(), (body, tookNs) -> {
            took.record(tookNs);
            retriableError |= member.onResponse(HEARTBEAT.parse(body)) != Errors.NONE;
        });
    }
}
