package io.braid.quorum;

import io.braid.controller.Command;
import io.braid.controller.balance.AutoBalancer;
import io.braid.controller.balance.BalancerSettings;
import io.braid.controller.balance.BalancerStatus;
import io.braid.controller.balance.BalancerStatus.Entry;
import io.braid.controller.balance.LoadReport;
import io.braid.controller.balance.Remedy;
import io.braid.controller.balance.Round;
import io.braid.controller.state.MetadataBudget;
import io.braid.controller.state.MinimumLevel;
import io.braid.controller.state.Proposal;
import io.braid.controller.state.RequestId;
import io.braid.image.ClusterImage;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.message.DescribeBalancerResponse;
import io.braid.quorum.message.ReportLoadResponse;
import io.braid.quorum.raft.QuorumNode;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link AutoBalancer} while this controller is active, and submits its moves. Thread-safe: a dedicated thread owns the
 * core, because a round in a large cluster must not delay heartbeats.
 */
final class BalancerService implements BalancerActivity {
    private static final Logger LOG = LoggerFactory.getLogger(BalancerService.class);
    private static final long TICK_MS = 1000;
    private static final int MAX_DECISIONS = 200;
    /** The number of queued tasks above which reports are dropped. */
    private static final int MAX_QUEUED = 10_000;

    private final NodeRuntime runtime;
    private final QuorumNode node;
    private final LeaderHints hints;
    private final MetadataBudget budget;
    private final Function<ClusterImage, BalancerSettings> configured;
    private final ScheduledThreadPoolExecutor thread;
    private final Map<Remedy.Kind, Long> started = new ConcurrentHashMap<>();
    private final AtomicInteger unseenManualMoves = new AtomicInteger();
    private final Deque<Entry> decisions = new ArrayDeque<>();

    /** Null unless this controller is active. */
    private AutoBalancer core;

    private long nextRoundMs;
    private boolean submitting;
    private volatile BalancerSettings settings = BalancerSettings.DEFAULT;
    private volatile Optional<BalancerStatus> status = Optional.empty();

    BalancerService(
            QuorumNode node,
            LeaderHints hints,
            Function<ClusterImage, BalancerSettings> configured,
            MetadataBudget budget) {
        this.budget = budget;
        this.runtime = node.runtime();
        this.node = node;
        this.hints = hints;
        this.configured = configured;
        this.thread = NodeRuntime.discarding(runtime.scheduler("braid-balancer")); // discards only after close
        var unused = thread.scheduleWithFixedDelay(this::tick, TICK_MS, TICK_MS, TimeUnit.MILLISECONDS);
    }

    @Override
    public BalancerStatus status() {
        return status.orElse(BalancerStatus.NONE);
    }

    @Override
    public long started(Remedy.Kind kind) {
        return started.getOrDefault(kind, 0L);
    }

    void onLeading(boolean leading) {
        thread.execute(() -> {
            nextRoundMs = nowMs();
            core = leading ? new AutoBalancer(nextRoundMs) : null;
            status = Optional.empty();
        });
    }

    ReportLoadResponse report(LoadReport report) {
        if (!node.leads()) {
            return new ReportLoadResponse(Errors.NOT_CONTROLLER, hints.leader(), 0);
        }
        if (node.image().broker(report.brokerId()).isPresent()
                && thread.getQueue().size() < MAX_QUEUED) {
            thread.execute(() -> {
                if (core != null) {
                    core.onReport(report, settings, nowMs());
                }
            });
        }
        return new ReportLoadResponse(
                Errors.NONE, hints.leader(), configured.apply(node.image()).intervalMs());
    }

    /** Responds with the status, which reflects any earlier change of the settings. */
    CompletableFuture<DescribeBalancerResponse> describe() {
        return CompletableFuture.supplyAsync(
                () -> {
                    tick();
                    return status.map(DescribeBalancerResponse::new)
                            .orElseGet(() -> new DescribeBalancerResponse(Errors.NOT_CONTROLLER, "", hints.leader()));
                },
                thread);
    }

    /** Observes a broker's command before it is submitted. */
    void onCommand(Command command) {
        if (AutoBalancer.isManualMove(command)) {
            unseenManualMoves.incrementAndGet();
            thread.execute(() -> {
                unseenManualMoves.decrementAndGet();
                if (core != null) {
                    core.onManualMove(command, settings, nowMs());
                }
            });
        }
    }

    void close() {
        thread.shutdown();
    }

    private void tick() {
        try {
            ClusterImage image = node.image();
            if (core == null || submitting || MinimumLevel.isPending(image)) {
                return;
            }
            BalancerSettings before = settings;
            settings = configured.apply(image);
            if (nowMs() >= nextRoundMs || !settings.equals(before)) {
                nextRoundMs = nowMs() + settings.intervalMs();
                execute(core.plan(image, settings, nowMs()));
            }
        } catch (RuntimeException e) {
            LOG.error("event=balancer_round_failed", e);
        }
    }

    private void execute(Round round) {
        List<Remedy> remedies = round.remedies();
        if (settings.mode() != BalancerSettings.Mode.ON || remedies.isEmpty()) {
            publish(round, remedies);
        } else if (unseenManualMoves.get() == 0) { // otherwise the round might overwrite an operator's move
            CompletableFuture<Stream<String>> outcomes = CompletableFuture.completedFuture(Stream.empty());
            for (Command command : round.commands()) {
                int items = command instanceof Command.MoveShards
                        ? round.shardMoves().size()
                        : round.partitionMoves().size();
                outcomes = outcomes.thenCombine(submit(command, items), Stream::concat);
            }
            submitting = true;
            var unused = outcomes.thenAcceptAsync(
                    all -> {
                        submitting = false;
                        Iterator<String> next = all.iterator();
                        remedies.forEach(remedy -> record(remedy, next.next()));
                        publish(round, List.of());
                    },
                    thread);
        }
    }

    /** Returns the outcome of each item. The future never fails. */
    private CompletableFuture<Stream<String>> submit(Command command, int items) {
        Proposal preview = new Proposal(new RequestId(runtime.randomUuid(), 0, 0), command);
        return budget.admit(preview, node.state(), () -> node.submit(command))
                .handle((result, failure) -> failure == null && result.items().size() == items
                        ? result.items().stream().map(item -> item.ok() ? Entry.STARTED : "failed: " + item.error())
                        : Collections.nCopies(
                                items, "failed: " + (failure == null ? result.error() : Errors.forException(failure)))
                                .stream());
    }

    private void record(Remedy remedy, String outcome) {
        LOG.info(
                "event=balancer_move action=\"{}\" bytes={} reason=\"{}\" outcome=\"{}\"",
                remedy.action(),
                remedy.bytes(),
                remedy.reason(),
                outcome);
        if (outcome.equals(Entry.STARTED)) {
            started.merge(remedy.kind(), 1L, Long::sum);
        }
        decisions.addFirst(new Entry(runtime.wallMs(), remedy, outcome));
        if (decisions.size() > MAX_DECISIONS) {
            decisions.removeLast();
        }
    }

    private void publish(Round round, List<Remedy> advice) {
        if (core != null) {
            Stream<Entry> advised = advice.stream().map(remedy -> new Entry(runtime.wallMs(), remedy, Entry.ADVISED));
            status = Optional.of(round.status()
                    .withDecisions(Stream.concat(advised, decisions.stream())
                            .limit(MAX_DECISIONS)
                            .toList()));
        }
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(runtime.nowNs());
    }
}
