package io.braid.quorum.session;

import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.Limits;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.ControllerChannel;
import io.braid.quorum.message.SubmitCommandRequest;
import io.braid.quorum.message.SubmitCommandResponse;
import io.braid.quorum.message.VendorResponse.Leader;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/** Sends a broker's commands to the active controller until they get a response. Owned by the session thread. */
final class SessionCommands {
    private final NodeRuntime runtime;
    private final SessionConfig config;
    private final SessionThread thread;
    private final KnownControllers controllers;
    private final ImageHolder images;
    private final CommandSender sender;

    SessionCommands(
            NodeRuntime runtime,
            SessionConfig config,
            SessionThread thread,
            KnownControllers controllers,
            ImageHolder images) {
        this.runtime = runtime;
        this.config = config;
        this.thread = thread;
        this.controllers = controllers;
        this.images = images;
        this.sender = new CommandSender(config.registration().incarnation());
    }

    /** Creates a pending command whose timeout starts now. Callable from any thread. */
    CommandSender.Pending pending(Command command) {
        return new CommandSender.Pending(
                command, runtime.nowNs() + config.commandTimeout().toNanos());
    }

    void submit(CommandSender.Pending pending) {
        sender.add(pending);
        sendAll();
    }

    /** Assigns a sequence to a registration, which the caller sends, and sends any commands queued before it. */
    void number(CommandSender.Pending registration) {
        sender.add(registration);
        // As the first command of a session, it cannot be held up by earlier ones.
        for (CommandSender.Pending next; (next = sender.next()) != null; ) {
            if (next != registration) {
                send(next);
            }
        }
    }

    /** Marks a registration as completed or abandoned. */
    void finished(CommandSender.Pending registration) {
        sender.finished(registration);
    }

    /** Sends queued commands up to the in-flight limit. */
    void sendAll() {
        for (CommandSender.Pending next; (next = sender.next()) != null; ) {
            if (next.bytes.length > Limits.MAX_COMMAND_BYTES) {
                finish(
                        next,
                        CommandResult.failed(
                                Errors.INVALID_REQUEST,
                                "the command has " + next.bytes.length + " bytes, which exceeds the limit of "
                                        + Limits.MAX_COMMAND_BYTES));
            } else {
                send(next);
            }
        }
    }

    void closeAll() {
        sender.closeAll();
    }

    private void send(CommandSender.Pending pending) {
        if (runtime.nowNs() - pending.deadlineNs >= 0) {
            finish(pending, CommandResult.failed(Errors.REQUEST_TIMED_OUT, "no controller responded in time"));
            return;
        }
        ControllerChannel to = controllers.leader();
        thread.request(
                to, new SubmitCommandRequest(pending.bytes), SubmitCommandResponse.class, (response, failure) -> {
                    if (failure != null || response.error() != Errors.NONE) {
                        controllers.leaderLost(to, failure == null ? response.leader() : Leader.UNKNOWN);
                        thread.later(() -> send(pending));
                    } else {
                        images.await(
                                image -> image.version() >= response.result().version(),
                                whenVisible(pending, response.result()));
                    }
                });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the chain completes the command's future
    private CompletableFuture<Void> whenVisible(CommandSender.Pending pending, CommandResult result) {
        CompletableFuture<Void> shown = new CompletableFuture<>();
        shown.thenRun(() -> finish(pending, result));
        return shown;
    }

    private void finish(CommandSender.Pending pending, CommandResult result) {
        sender.finished(pending);
        pending.future.complete(result);
        sendAll();
    }
}
