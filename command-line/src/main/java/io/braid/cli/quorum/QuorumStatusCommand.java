package io.braid.cli.quorum;

import io.braid.cli.console.ConsoleCommand;
import io.braid.image.ControllerImage;
import io.braid.protocol.json.Fields;
import io.braid.protocol.json.Json;
import io.braid.quorum.message.QuorumInfo;
import io.braid.quorum.message.QuorumStatusResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "status",
        description = "Show the leader, the voters and their lag, the controllers that are expected to join, and"
                + " the brokers.",
        sortOptions = false)
final class QuorumStatusCommand extends ConsoleCommand {

    @Mixin
    private QuorumOptions options = new QuorumOptions();

    @Override
    protected void run() throws InterruptedException {
        QuorumStatusResponse status = options.query(console, client -> client.status());
        Map<String, Object> quorum = quorum(status);
        List<Map<String, Object>> voters =
                status.info().voters().stream().map(v -> voter(status, v)).toList();
        List<Map<String, Object>> expected = status.controllers().stream()
                .filter(c -> !votes(status.info(), c))
                .map(QuorumStatusCommand::expected)
                .toList();
        List<Map<String, Object>> brokers = new ArrayList<>();
        for (QuorumInfo.ObserverInfo broker : status.info().observers()) {
            brokers.add(broker(broker));
        }
        if (options.json()) {
            quorum.put("voters", voters);
            quorum.put("expected", expected);
            quorum.put("brokers", brokers);
            console.line(Json.of(quorum));
        } else {
            console.line(Fields.text(quorum));
            voters.forEach(voter -> console.line("  voter " + Fields.text(voter)));
            expected.forEach(controller -> console.line("  expected " + Fields.text(controller)));
            brokers.forEach(broker -> console.line("  broker " + Fields.text(broker)));
        }
        failUnless(status.info().leaderId() >= 0);
    }

    private static Map<String, Object> quorum(QuorumStatusResponse status) {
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
