package io.braid.simulation.scale;

import io.braid.simulation.SeededRandom;
import io.braid.simulation.Timeline;

/**
 * Models time, the machines' threads and the links between machines. A message takes the link latency plus its
 * transmission time at both ends.
 */
final class Fabric {
    private static final int RARE = 100;
    private static final int RARE_FACTOR = 10;

    private final Timeline timeline = new Timeline();
    private final LinkModel links;
    private final SeededRandom chance;
    private final Costs costs;

    Fabric(LinkModel links, SeededRandom chance, Costs costs) {
        this.links = links;
        this.chance = chance;
        this.costs = costs;
    }

    Costs costs() {
        return costs;
    }

    SeededRandom chance() {
        return chance;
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
        long left = from.send(nowNs(), bytes, links) - links.wireNs(bytes);
        at(
                left + latencyNs(from, to),
                () -> at(
                        to.receive(nowNs(), bytes, links),
                        () -> work(to, Host.Worker.NETWORK, costs.messageNs(), onArrival)));
    }

    /** Sends a message that never arrives. */
    void lose(Host from, long bytes) {
        from.work(Host.Worker.NETWORK, nowNs(), costs.messageNs());
        from.send(nowNs(), bytes, links);
    }

    private long latencyNs(Host from, Host to) {
        boolean near = from.rack() >= 0 && from.rack() == to.rack();
        long least = (near ? links.sameRackUs() : links.otherRackUs()) * 1_000;
        long factor = chance.oneIn(RARE) ? RARE_FACTOR : 1;
        return factor * (least + chance.between(0, least * links.jitterPercent() / 100));
    }

    /** Runs the next event. Returns false if there is none. */
    boolean step() {
        return timeline.step();
    }

    long events() {
        return timeline.steps();
    }
}
