package io.braid.simulation.scale;

import io.braid.simulation.SeededRandom;
import io.braid.simulation.Timeline;

/**
 * Models time, the machines' threads and the links between machines. A message takes the link latency plus its
 * transmission time at both ends.
 */
final class Fabric {

    private final Timeline timeline = new Timeline();

    final SeededRandom chance;
    final Costs costs;

    Fabric(SeededRandom chance, Costs costs) {

        this.chance = chance;
        this.costs = costs;
    }

    long nowNs() {
        return timeline.nowUs() * 1_000;
    }

    void at(long ns, Runnable task) {
        timeline.after((ns - nowNs() + 999) / 1_000, task);
    }

    /** Occupies a thread for {@code costNs}, then runs the continuation. */
    void work(Host host, Host.Worker worker, long costNs, Runnable then) {
        at(host.work(worker, nowNs(), costNs), then);
    }

    /** Sends a message. {@code onArrival} runs after the receiver's network thread has processed it. */
    void send(Host from, Host to, long bytes, Runnable onArrival) {
        from.work(Host.Worker.NETWORK, nowNs(), costs.messageNs());
        long left = from.send(nowNs(), bytes) - LinkModel.wireNs(bytes);
        at(
                left + LinkModel.latencyNs(from, to, chance),
                () -> at(
                        to.receive(nowNs(), bytes), () -> work(to, Host.Worker.NETWORK, costs.messageNs(), onArrival)));
    }

    /** Sends a message that never arrives. */
    void lose(Host from, long bytes) {
        from.work(Host.Worker.NETWORK, nowNs(), costs.messageNs());
        from.send(nowNs(), bytes);
    }

    /** Runs the next event. Returns false if there is none. */
    boolean step() {
        return timeline.step();
    }

    long events() {
        return timeline.steps();
    }
}
