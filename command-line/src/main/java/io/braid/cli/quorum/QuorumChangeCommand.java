package io.braid.cli.quorum;

import io.braid.broker.config.value.InvalidValueException;
import io.braid.broker.config.value.QuorumVoter;
import io.braid.cli.console.CliException;
import io.braid.cli.console.DryRun;
import io.braid.image.ControllerImage;
import io.braid.protocol.json.Fields;
import io.braid.quorum.message.AlterQuorumRequest;
import io.braid.quorum.message.AlterQuorumResponse;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Base class of the commands that change the quorum with one request and print the outcome. */
abstract class QuorumChangeCommand extends ControllerCommand {

    void change(AlterQuorumRequest request, String outcome, String next) throws InterruptedException {
        AlterQuorumResponse response = call(client -> client.alter(request));
        Fields fields = Fields.of("controller", request.nodeId()).with("outcome", outcome);
        print(fields.with("generation", response.generation()), outcome + " controller " + request.nodeId() + next);
    }

    /** Checks what the active controller checks before it removes a controller, and prints the plan. */
    void planRemoval(int id) throws InterruptedException {
        List<ControllerImage> controllers = call(client -> client.status()).controllers();
        if (!controllers.isEmpty() && controllers.stream().noneMatch(controller -> controller.nodeId() == id)) {
            throw CliException.failed("node " + id + " is not a controller of this cluster; see braid quorum status");
        }
        if (controllers.size() <= 1) {
            throw CliException.failed("the only controller cannot be removed; add another one first");
        }
        print(Fields.of("controller", id).with("outcome", "planned"), "would remove controller " + id);
    }

    /** Parses {@code id@host:port} or {@code id@host:port:raft-port}. */
    static QuorumVoter address(String text) {
        try {
            return QuorumVoter.parse(text);
        } catch (InvalidValueException e) {
            throw CliException.usage(text + ": " + e.getMessage());
        } catch (IllegalArgumentException e) {
            throw CliException.usage("must be ID@HOST:PORT or ID@HOST:PORT:RAFT-PORT, not " + text);
        }
    }

    static int id(String text) {
        try {
            int id = Integer.parseInt(text);
            if (id >= 0) {
                return id;
            }
        } catch (NumberFormatException e) {
            // The message below states the expected format.
        }
        throw CliException.usage("must be a node id, not " + text);
    }

    @Command(
            name = "add",
            description = "Add a controller to the quorum. Then start it with an empty metadata directory and with its"
                    + " own address in controller.quorum.voters.")
    static final class Add extends QuorumChangeCommand {

        @Parameters(
                paramLabel = "ID@HOST:PORT[:RAFT-PORT]",
                description = "The controller, in the format of controller.quorum.voters.")
        private String controller;

        @Override
        protected void run() throws InterruptedException {
            QuorumVoter voter = address(controller);
            change(
                    AlterQuorumRequest.add(voter.id(), voter.host(), voter.controllerPort(), voter.raftPort()),
                    "added",
                    ": start it now");
        }
    }

    @Command(name = "remove", description = "Remove a controller from the quorum, whether or not it is running.")
    static final class Remove extends QuorumChangeCommand {

        @Parameters(paramLabel = "ID", description = "The controller's node id.")
        private String controller;

        @Mixin
        private DryRun dryRun = new DryRun();

        @Override
        protected void run() throws InterruptedException {
            if (dryRun.isSet()) {
                planRemoval(id(controller));
            } else {
                change(AlterQuorumRequest.remove(id(controller)), "removed", "");
            }
        }
    }

    @Command(
            name = "replace",
            description = "Allow a controller that lost its disk to rejoin with an empty metadata directory, at the"
                    + " same or a new address. The controller must not be running.")
    static final class Replace extends QuorumChangeCommand {

        @Parameters(
                paramLabel = "ID[@HOST:PORT[:RAFT-PORT]]",
                description = "The controller's node id, and its new address if that has changed.")
        private String controller;

        @Override
        protected void run() throws InterruptedException {
            AlterQuorumRequest request;
            if (controller.contains("@")) {
                QuorumVoter voter = address(controller);
                request =
                        AlterQuorumRequest.replace(voter.id(), voter.host(), voter.controllerPort(), voter.raftPort());
            } else {
                request = AlterQuorumRequest.replace(id(controller));
            }
            change(request, "replaced", ": start it now");
        }
    }
}
