package io.braid.simulation.scale;

import io.braid.protocol.json.Fields;
import java.util.Map;

/** The result of propagating a set of changes with one strategy. */
record PropagationResult(Propagation world, Dissemination way) {
    /**
     * Returns the result line. A delay runs from the commit of a change until its arrival at a broker or a notified
     * client.
     */
    Map<String, Object> figures() {
        Host leader = world.leader;
        long brokerBytes = 0;
        for (Follower follower : world.followers) {
            brokerBytes += follower.host.sentBytes;
        }

        Map<String, Object> figures = Fields.of(
                        "happening", world.wave.scenario().id())
                .with("way", way.name())
                .with("brokersReached", world.followers.size());
        world.brokerDelays.describe("broker", figures);
        world.clientDelays.describe("client", figures);
        figures.put("clientAnswers", world.clientResponses);
        figures.put("clientBytes", world.clientBytes);
        figures.put("committingMs", ResultFields.rounded(world.lastCommitNs / 1e6));
        figures.put("leaderSentBytes", leader.sentBytes);
        figures.put("leaderSentMessages", leader.sentMessages);
        figures.put("leaderCpuMs", ResultFields.rounded(leader.busyNs / 1e6));
        figures.put("leaderSendsUntilMs", ResultFields.rounded(leader.sendsUntilNs / 1e6));
        figures.put("brokersSentBytesToAll", brokerBytes);
        figures.put("events", world.fabric.events());
        way.describe(figures);
        return figures;
    }
}
