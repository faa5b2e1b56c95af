package io.braid.simulation;

import io.braid.controller.Command;
import io.braid.controller.CommandCodec;
import io.braid.controller.CommandResult;
import io.braid.controller.Fencing;
import io.braid.controller.MetadataState;
import io.braid.controller.Proposal;
import io.braid.controller.RequestId;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.quorum.Liveness;
import io.braid.quorum.MetadataFeed;
import io.braid.quorum.message.BrokerHeartbeatRequest;
import io.braid.quorum.message.BrokerHeartbeatRequest.DesiredState;
import io.braid.quorum.message.BrokerHeartbeatResponse;
import io.braid.quorum.message.FetchMetadataRequest;
import io.braid.quorum.message.FetchMetadataResponse;
import io.braid.quorum.message.RegisterBrokerResponse;
import io.braid.quorum.message.SubmitCommandResponse;
import io.braid.quorum.message.VendorResponse.Leader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * A controller: the production metadata state machine, liveness tracker and metadata feed, wired together as in
 * {@code ControllerService}.
 */
final class SimController extends SimProcess {
    private static final long TICK_MS = 100;
    private static final long STALL_NS = 500_000_000L;

    private final SimCluster cluster;
    private final QuorumModel quorum;
    private final int id;
    private final long instance;
    private final Uuid client;
    private final Liveness liveness;
    private final MetadataFeed feed = new MetadataFeed();
    private final List<Poll> polls = new ArrayList<>();
    private final Set<Integer> fencing = new HashSet<>();
    private final Map<Integer, Consumer<CommandResult>> callbacks = new HashMap<>();
    private final List<Consumer<CommandResult>> inFlight = new ArrayList<>();
    private MetadataState state;
    private int applied;
    private boolean leading;
    private long sequence;
    private long lastTickNs;

    private record Poll(FetchMetadataRequest request, long deadlineNs, Consumer<FetchMetadataResponse> onResponse) {}

    /** @param disk the state that this controller's previous process left */
    SimController(SimCluster cluster, int machine, ControllerDisk disk) {
        super(machine, cluster.timeline, cluster.clock(machine), cluster.trace);
        this.cluster = cluster;
        this.quorum = cluster.quorum;
        this.id = machine;
        this.instance = cluster.nextInstance();
        this.client = cluster.chance.uuid();
        this.liveness = new Liveness(cluster.settings.liveness(), clock.nowNs());
        this.state = disk.load();
        this.applied = disk.index();
        feed.replace(state.image());
        quorum.joined(this);
        lastTickNs = clock.nowNs();
        after(TICK_MS, this::tick);
    }

    int id() {
        return id;
    }

    long instance() {
        return instance;
    }

    int applied() {
        return applied;
    }

    ClusterImage image() {
        return state.image();
    }

    // ---- from the quorum

    void completeAt(int index, Consumer<CommandResult> response) {
        callbacks.put(index, response);
    }

    /** Applies the committed entries up to an index. */
    void learn(int index) {
        while (applied < index) {
            applied++;
            MetadataState before = state;
            MetadataState.Applied result = cluster.bugs.apply(before, applied, quorum.entry(applied));
            state = result.state();
            cluster.oracle.onApplied(this, applied, result);
            if (!result.records().isEmpty()) {
                feed.add(before.image(), state.image(), result.records());
            }
            Consumer<CommandResult> response = callbacks.remove(applied);
            if (response != null) {
                response.accept(result.result());
            }
        }
        cluster.controllerDisk(id).applied(applied, state);
        completePolls();
    }

    void lead() {
        leading = true;
        Map<Integer, Long> unfenced = new HashMap<>();
        for (BrokerImage broker : image().brokers()) {
            if (Fencing.changes(image(), broker.id())) {
                unfenced.put(broker.id(), broker.epoch());
            }
        }
        liveness.startLeading(unfenced, clock.nowNs());
        trace.log("controller %d leads version=%d", id, image().version());
        cluster.onLeading(this);
    }

    void stepDown() {
        if (quorum.leader() == this) {
            return;
        }
        leading = false;
        CommandResult failed = CommandResult.failed(Errors.NOT_CONTROLLER, "this controller is no longer active");
        List<Consumer<CommandResult>> lost = new ArrayList<>(inFlight);
        inFlight.clear();
        lost.forEach(response -> response.accept(failed));
    }

    // ---- from brokers

    void register(byte[] bytes, long connection, Consumer<RegisterBrokerResponse> response) {
        Proposal proposal = CommandCodec.decode(bytes);
        Command.RegisterBroker command = (Command.RegisterBroker) proposal.command();
        if (!leading) {
            response.accept(registerFailed(Errors.NOT_CONTROLLER));
            return;
        }
        Optional<BrokerImage> registered = image().broker(command.brokerId());
        boolean same = registered.isPresent() && registered.get().incarnation().equals(command.incarnation());
        if (!same && liveness.connectedElsewhere(command.brokerId(), connection, clock.nowNs())) {
            response.accept(registerFailed(Errors.DUPLICATE_BROKER_REGISTRATION));
            return;
        }
        submit(proposal, result -> {
            if (result.ok()) {
                liveness.onHeartbeat(command.brokerId(), result.value(), connection, clock.nowNs());
            }
            response.accept(new RegisterBrokerResponse(
                    result.error(), result.message(), leader(), result.ok() ? result.value() : -1, result.version()));
        });
    }

    private RegisterBrokerResponse registerFailed(Errors error) {
        return new RegisterBrokerResponse(error, "", leader(), -1, 0);
    }

    void heartbeat(BrokerHeartbeatRequest request, long connection, Consumer<BrokerHeartbeatResponse> response) {
        Optional<BrokerImage> found = image().broker(request.brokerId());
        boolean stale = found.isEmpty() || found.get().epoch() > request.brokerEpoch();
        if (!leading) {
            if (!stale) {
                recordHeartbeat(request, connection);
            }
            response.accept(heartbeatResponse(Errors.NONE, request.brokerId()));
            return;
        }
        if (stale || found.get().epoch() != request.brokerEpoch()) {
            response.accept(heartbeatResponse(Errors.STALE_BROKER_EPOCH, request.brokerId()));
            return;
        }
        recordHeartbeat(request, connection);
        boolean fenced = found.get().fenced();
        Command change = request.desiredState() == DesiredState.SERVE && fenced
                ? new Command.UnfenceBroker(request.brokerId(), request.brokerEpoch())
                : request.desiredState() == DesiredState.LEAVE && Fencing.changes(image(), request.brokerId())
                        ? new Command.FenceBroker(request.brokerId(), request.brokerEpoch())
                        : null;
        if (change == null) {
            response.accept(heartbeatResponse(Errors.NONE, request.brokerId()));
        } else {
            submit(own(change), result -> response.accept(heartbeatResponse(result.error(), request.brokerId())));
        }
    }

    private void recordHeartbeat(BrokerHeartbeatRequest request, long connection) {
        if (request.desiredState() == DesiredState.LEAVE) {
            liveness.forget(request.brokerId(), request.brokerEpoch());
        } else {
            liveness.onHeartbeat(request.brokerId(), request.brokerEpoch(), connection, clock.nowNs());
        }
    }

    private BrokerHeartbeatResponse heartbeatResponse(Errors error, int brokerId) {
        boolean fenced = image().broker(brokerId).map(BrokerImage::fenced).orElse(true);
        return new BrokerHeartbeatResponse(error, "", leader(), fenced, image().version());
    }

    /** Called when a connection that carried a broker's heartbeats has closed. */
    void connectionClosed(int brokerId, long connection) {
        liveness.closed(brokerId, connection, clock.nowNs());
    }

    void command(byte[] bytes, Consumer<SubmitCommandResponse> response) {
        submit(CommandCodec.decode(bytes), result -> {
            Errors way = result.error() == Errors.NOT_CONTROLLER ? Errors.NOT_CONTROLLER : Errors.NONE;
            response.accept(new SubmitCommandResponse(way, "", leader(), result));
        });
    }

    void fetchMetadata(FetchMetadataRequest request, Consumer<FetchMetadataResponse> response) {
        Poll poll = new Poll(request, clock.nowNs() + request.maxWaitMs() * 1_000_000L, response);
        if (request.afterVersion() < feed.image().version()) {
            respond(poll);
        } else {
            polls.add(poll);
        }
    }

    private void respond(Poll poll) {
        ClusterImage image = feed.image();
        Optional<List<byte[]>> batches =
                feed.after(poll.request().afterVersion(), poll.request().maxBytes());
        poll.onResponse()
                .accept(
                        batches.isPresent()
                                ? FetchMetadataResponse.of(batches.get(), leader())
                                : FetchMetadataResponse.of(image, leader()));
    }

    private void completePolls() {
        if (!polls.isEmpty()) {
            List<Poll> waiting = new ArrayList<>(polls);
            polls.clear();
            for (Poll poll : waiting) {
                if (poll.request().afterVersion() < feed.image().version()) {
                    respond(poll);
                } else {
                    polls.add(poll);
                }
            }
        }
    }

    /** Proposes a command that originates on this controller. */
    void propose(Command command) {
        submit(own(command), result -> {});
    }

    private Proposal own(Command command) {
        long next = sequence++;
        return new Proposal(new RequestId(client, next, next), command);
    }

    private void submit(Proposal proposal, Consumer<CommandResult> response) {
        if (!leading) {
            response.accept(CommandResult.failed(Errors.NOT_CONTROLLER, "this controller is not active"));
            return;
        }
        boolean[] over = new boolean[1];
        Consumer<CommandResult> once = result -> {
            if (!over[0]) {
                over[0] = true;
                response.accept(result);
            }
        };
        inFlight.add(once);
        quorum.submit(this, proposal, result -> {
            inFlight.remove(once);
            once.accept(result);
        });
    }

    private void tick() {
        after(TICK_MS, this::tick);
        long now = clock.nowNs();
        long late = now - lastTickNs - TICK_MS * 1_000_000;
        lastTickNs = now;
        if (late > STALL_NS) {
            liveness.extendAll(late);
        }
        polls.removeIf(poll -> {
            boolean over = now - poll.deadlineNs() >= 0;
            if (over) {
                poll.onResponse().accept(FetchMetadataResponse.of(List.of(), leader()));
            }
            return over;
        });
        if (leading && !liveness.expired(now).isEmpty()) {
            expire();
        }
    }

    private void expire() {
        for (Liveness.Expired expired : liveness.expired(clock.nowNs())) {
            Optional<BrokerImage> broker = image().broker(expired.brokerId());
            boolean serves = broker.isPresent()
                    && broker.get().epoch() == expired.brokerEpoch()
                    && Fencing.changes(image(), expired.brokerId());
            if (!serves) {
                liveness.forget(expired.brokerId(), expired.brokerEpoch());
            } else if (fencing.add(expired.brokerId())) {
                cluster.tally.count("brokers fenced");
                trace.log(
                        "controller %d expires the session of broker %d epoch=%d",
                        id, expired.brokerId(), expired.brokerEpoch());
                submit(
                        own(new Command.FenceBroker(expired.brokerId(), expired.brokerEpoch())),
                        result -> fencing.remove(expired.brokerId()));
            }
        }
    }

    private Leader leader() {
        SimController known = quorum.leader();
        return known == null ? Leader.UNKNOWN : new Leader(known.id(), "controller", known.id());
    }
}
