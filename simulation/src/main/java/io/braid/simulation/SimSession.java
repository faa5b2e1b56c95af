package io.braid.simulation;

import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.image.ClusterImage;
import io.braid.quorum.CommandSender;
import io.braid.quorum.ImageHolder;
import io.braid.quorum.MetadataPuller;
import io.braid.quorum.message.BrokerHeartbeatRequest;
import io.braid.quorum.message.BrokerHeartbeatRequest.DesiredState;
import io.braid.quorum.message.BrokerHeartbeatResponse;
import io.braid.quorum.message.FetchMetadataRequest;
import io.braid.quorum.message.FetchMetadataResponse;
import io.braid.quorum.message.RegisterBrokerResponse;
import io.braid.quorum.message.SubmitCommandResponse;
import io.braid.quorum.message.VendorResponse.Leader;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/**
 * Models BrokerSession: registers the broker, sends heartbeats to every controller, long-polls one controller for
 * metadata and retries commands until they complete.
 */
final class SimSession {
    private static final long HEARTBEAT_MS = 500;
    private static final long REQUEST_MS = 3_000;
    private static final long BACKOFF_MS = 100;
    private static final long COMMAND_NS = 30_000_000_000L;

    private final SimCluster cluster;
    private final SimBroker broker;
    private final Command.RegisterBroker registration;
    private final ImageHolder images = new ImageHolder();
    private final CommandSender commands;
    private final MetadataPuller puller;
    private DesiredState wish = DesiredState.STAY_FENCED;
    private long brokerEpoch = -1;
    private long registeredVersion = -1;
    private boolean registering;
    private boolean ready;
    private int leader;
    private int polled;
    private long heartbeatRound;

    SimSession(SimCluster cluster, SimBroker broker, Command.RegisterBroker registration) {
        this.cluster = cluster;
        this.broker = broker;
        this.registration = registration;
        this.commands = new CommandSender(registration.incarnation());
        this.puller = new MetadataPuller(broker.id(), (int) REQUEST_MS / 2);
        this.leader = cluster.chance.below(cluster.quorum.controllers());
        this.polled = cluster.chance.below(cluster.quorum.controllers());
        images.addListener((before, after) -> cluster.timeline.guarded(() -> broker.onImage(before, after)));
    }

    void start() {
        register();
        poll();
    }

    /** The epoch of the current registration, or -1. */
    long brokerEpoch() {
        return brokerEpoch;
    }

    ClusterImage image() {
        return images.image();
    }

    /** Requests that the controllers unfence this broker. */
    void serve() {
        wish = DesiredState.SERVE;
        sendHeartbeats();
    }

    /** Requests a controlled shutdown. */
    void leave() {
        wish = DesiredState.LEAVE;
        sendHeartbeats();
    }

    /**
     * Sends a command to the active controller, with retries. The callback runs once the local image reflects the
     * result.
     */
    void submit(Command command, Consumer<CommandResult> done) {
        CommandSender.Pending pending = new CommandSender.Pending(command, broker.clock.nowNs() + COMMAND_NS);
        then(pending.future, done);
        commands.add(pending);
        sendCommands();
    }

    private <T> void then(CompletableFuture<T> future, Consumer<T> done) {
        var unused = future.thenAccept(value -> cluster.timeline.guarded(() -> done.accept(value)));
    }

    private void sendCommands() {
        for (CommandSender.Pending next = commands.next(); next != null; next = commands.next()) {
            send(next);
        }
    }

    private void send(CommandSender.Pending pending) {
        if (broker.clock.nowNs() - pending.deadlineNs >= 0) {
            finish(pending, CommandResult.failed(Errors.REQUEST_TIMED_OUT, "no controller responded in time"));
            return;
        }
        int to = leader;
        byte[] bytes = pending.bytes;
        cluster.network.<SimController, SubmitCommandResponse>call(
                broker,
                to,
                () -> cluster.quorum.controller(to),
                (controller, response) -> controller.command(bytes, response),
                REQUEST_MS,
                response -> {
                    if (response.error() != Errors.NONE) {
                        leaderLost(to, response.leader());
                        later(() -> send(pending));
                    } else {
                        long version = response.result().version();
                        CompletableFuture<Void> shown = new CompletableFuture<>();
                        then(shown, nothing -> finish(pending, response.result()));
                        images.await(image -> image.version() >= version, shown);
                    }
                },
                () -> {
                    leaderLost(to, Leader.UNKNOWN);
                    later(() -> send(pending));
                });
    }

    private void finish(CommandSender.Pending pending, CommandResult result) {
        commands.finished(pending);
        pending.future.complete(result);
        sendCommands();
    }

    private void register() {
        registering = true;
        CommandSender.Pending pending = new CommandSender.Pending(registration, broker.clock.nowNs() + COMMAND_NS);
        commands.add(pending);
        for (CommandSender.Pending next = commands.next(); next != null; next = commands.next()) {
            if (next == pending) {
                sendRegistration(next);
            } else {
                send(next);
            }
        }
    }

    private void sendRegistration(CommandSender.Pending pending) {
        int to = leader;
        byte[] bytes = pending.bytes;
        cluster.network.<SimController, RegisterBrokerResponse>call(
                broker,
                to,
                () -> cluster.quorum.controller(to),
                (controller, response) -> controller.register(bytes, cluster.connection(broker, controller), response),
                REQUEST_MS,
                response -> {
                    if (response.error() == Errors.NONE) {
                        registered(pending, response);
                    } else if (response.error() == Errors.INVALID_REQUEST) {
                        commands.finished(pending);
                        later(this::register);
                    } else {
                        leaderLost(to, response.leader());
                        later(() -> sendRegistration(pending));
                    }
                },
                () -> {
                    leaderLost(to, Leader.UNKNOWN);
                    later(() -> sendRegistration(pending));
                });
    }

    private void registered(CommandSender.Pending pending, RegisterBrokerResponse response) {
        commands.finished(pending);
        registering = false;
        brokerEpoch = response.brokerEpoch();
        registeredVersion = response.version();
        broker.trace.log("broker %d registered epoch=%d", broker.id(), brokerEpoch);
        CompletableFuture<Void> shown = new CompletableFuture<>();
        then(shown, nothing -> whenReady());
        images.await(image -> image.version() >= registeredVersion, shown);
        heartbeatEvery(++heartbeatRound);
        sendCommands();
    }

    private void whenReady() {
        if (!ready) {
            ready = true;
            broker.onReady();
        } else {
            sendHeartbeats();
        }
    }

    private void heartbeatEvery(long round) {
        if (round == heartbeatRound) {
            sendHeartbeats();
            broker.after(HEARTBEAT_MS, () -> heartbeatEvery(round));
        }
    }

    private void sendHeartbeats() {
        if (brokerEpoch < 0) {
            return;
        }
        BrokerHeartbeatRequest heartbeat = new BrokerHeartbeatRequest(
                broker.id(), brokerEpoch, images.image().version(), wish);
        for (int i = 0; i < cluster.quorum.controllers(); i++) {
            int to = i;
            cluster.network.<SimController, BrokerHeartbeatResponse>call(
                    broker,
                    to,
                    () -> cluster.quorum.controller(to),
                    (controller, response) ->
                            controller.heartbeat(heartbeat, cluster.connection(broker, controller), response),
                    REQUEST_MS,
                    response -> {
                        if (response.error() == Errors.STALE_BROKER_EPOCH
                                && heartbeat.brokerEpoch() == brokerEpoch
                                && !registering) {
                            register();
                        }
                    },
                    () -> {});
        }
    }

    private void poll() {
        int from = polled;
        FetchMetadataRequest request = puller.nextRequest(images.image());
        cluster.network.<SimController, FetchMetadataResponse>call(
                broker,
                from,
                () -> cluster.quorum.controller(from),
                (controller, response) -> controller.fetchMetadata(request, response),
                REQUEST_MS,
                response -> {
                    images.advance(puller.onResponse(response, images.image()));
                    poll();
                },
                () -> {
                    puller.reset();
                    polled = (from + 1) % cluster.quorum.controllers();
                    later(this::poll);
                });
    }

    /** Switches metadata polling to a random controller, as after a lost connection. */
    void pollAnother() {
        polled = cluster.chance.below(cluster.quorum.controllers());
    }

    private void leaderLost(int was, Leader hint) {
        if (was == leader) {
            leader = hint.nodeId() >= 0 ? hint.nodeId() : (was + 1) % cluster.quorum.controllers();
        }
    }

    private void later(Runnable task) {
        broker.after(BACKOFF_MS, task);
    }
}
