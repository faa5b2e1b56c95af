package io.braid.cli.quorum;

import io.braid.image.ControllerImage;
import io.braid.protocol.json.Fields;
import io.braid.quorum.message.QuorumInfo;
import io.braid.quorum.message.QuorumStatusResponse;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;

@Command(
        name = "status",
        description = "Show the leader, the voters and their lag, the controllers that are expected to join, and"
                + " the brokers.")
final class QuorumStatusCommand extends ControllerCommand {

    @Override
    protected void run() throws InterruptedException {
        QuorumStatusResponse status = query(client -> client.status());
        Fields quorum = quorum(status);
        List<Map<String, Object>> voters =
                status.info().voters().stream().map(v -> voter(status, v)).toList();
        List<Map<String, Object>> expected = status.controllers().stream()
                .filter(c -> !votes(status.info(), c))
                .map(QuorumStatusCommand::expected)
                .toList();
        List<Map<String, Object>> brokers = status.info().observers().stream()
                .map(QuorumStatusCommand::broker)
                .toList();
        if (json()) {
            print(quorum.with("voters", voters).with("expected", expected).with("brokers", brokers));
        } else {
            print(quorum);
            voters.forEach(voter -> console.line("  voter " + Fields.text(voter)));
            expected.forEach(controller -> console.line("  expected " + Fields.text(controller)));
            brokers.forEach(broker -> console.line("  broker " + Fields.text(broker)));
        }
        failUnless(status.info().leaderId() >= 0);
    }

    private static Fields quorum(QuorumStatusResponse status) {
        return Fields.of("cluster", status.member().clusterId())
                .with("leader", status.info().leaderId())
                .with("epoch", status.info().leaderEpoch())
                .with("commit", status.info().commitIndex())
                .with("metadata-version", status.member().version())
                .with("asked", status.member().nodeId());
    }

    private static Map<String, Object> voter(QuorumStatusResponse status, QuorumInfo.VoterInfo voter) {
        return Fields.of("id", voter.nodeId())
                .with("generation", voter.generation())
                .with("raft", voter.host() + ":" + voter.port())
                .with("log-end", voter.logEndIndex())
                .with(
                        "lag",
                        voter.logEndIndex() < 0
                                ? -1
                                : Math.max(0, status.info().commitIndex() + 1 - voter.logEndIndex()))
                .with("silent-ms", voter.silentMs());
    }

    private static Map<String, Object> expected(ControllerImage controller) {
        return Fields.of("id", controller.nodeId())
                .with("generation", controller.generation())
                .with("controller", controller.host() + ":" + controller.controllerPort())
                .with("raft", controller.host() + ":" + controller.raftPort())
                .with("joined", controller.joined());
    }

    private static Map<String, Object> broker(QuorumInfo.ObserverInfo broker) {
        return Fields.of("id", broker.nodeId())
                .with("log-end", broker.logEndIndex())
                .with("silent-ms", broker.silentMs());
    }

    private static boolean votes(QuorumInfo info, ControllerImage controller) {
        return info.voters().stream()
                .anyMatch(v -> v.nodeId() == controller.nodeId() && v.generation() == controller.generation());
    }
}
