package io.braid.simulation.mirror;

import io.braid.broker.mirror.fetch.LinkFetchLimits;
import io.braid.image.TopicImage;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.cluster.Requests;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.cluster.World;
import io.braid.simulation.faults.MachineFaults;
import io.braid.simulation.kernel.SimProcess;
import io.braid.simulation.keys.KeyAudit;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * A second cluster with its own faults, whose link copies the main one. As a standby it must catch up after the faults,
 * and is promoted only then. In a migration, promotions also run during the faults.
 */
public final class MirrorWorkload implements Workload {
    private static final String MIRROR = "io.braid.broker.mirror.";

    /** The faults that even a single node survives without losing a record. */
    private static final Set<String> FAULTS =
            Set.of("kill", "restart", "pause", "isolate", "starve threads", "reset connections");

    private static final long ROUND_MS = 500;

    private final Cluster source;
    private final Cluster standby;
    private final World world;
    private final SeededRandom random;
    private final SourceKind kind;
    private final boolean migrates;
    private final MachineFaults faults;
    private final Partitions originals;
    private final SourceTopics topics;
    private final SourceAccess access;
    private final LinkOperator operator;
    private final CopyAudit audit;
    private final Cutovers cutovers;
    private final List<Thread> threads = new ArrayList<>();

    public MirrorWorkload(Cluster source) {
        this.source = source;
        world = source.world;
        random = world.random("mirroring");
        standby = new Cluster(world, "standby", random.oneIn(8) ? 3 : 1);
        standby.set("mirror.promotion.quiet.ms=" + random.pick(List.of(0, 1_500)));
        kind = random.oneIn(3) ? SourceKind.BRAID : random.pick(List.of(SourceKind.values()));
        migrates = random.oneIn(2);
        faults = new MachineFaults(standby);
        Requests requests = new Requests();
        Partitions copies = new Partitions(standby, requests);
        originals = new Partitions(source, requests);
        topics = new SourceTopics(source, originals);
        kind.presentTo(standby, topics);
        access = new SourceAccess(source, standby);
        operator = new LinkOperator(source, standby, requests);
        audit = new CopyAudit(standby, copies, kind, operator.discarded);
        cutovers = new Cutovers(standby, copies, audit, operator, topics);
        slowDown(random.between(200, 400) * standby.machines.size());
        // A few topics then take the paths of a link with thousands.
        if (!random.oneIn(3)) {
            Probes.skip(MIRROR + "promote.PromotionSelection.isLarge", true);
        }
        if (random.oneIn(3)) {
            Probes.skip(MIRROR + "fetch.LinkFetchLimits.of", new LinkFetchLimits(1 << 20, 10));
        }
    }

    /** Delays the link's fetches and polls, as a distant source does. That causes lag, and saves events. */
    @SuppressWarnings("FutureReturnValueIgnored") // The probed method's caller receives the future.
    private static void slowDown(long delayMs) {
        Probes.around(
                MIRROR + "fetch.SourceBroker.pause", call -> call.proceedWith(0, call.argument(Long.class) + delayMs));
        Probes.around(MIRROR + "standby.BraidChanges.poll", call -> {
            EventLoop loop = call.field("loop", EventLoop.class);
            return ((CompletableFuture<?>) call.proceed())
                    .thenApplyAsync(page -> page, task -> loop.schedule(task, delayMs, TimeUnit.MILLISECONDS));
        });
    }

    @Override
    public void start() throws Exception {
        world.tally.count("links from " + kind + " to " + standby.machines.size() + " nodes");
        standby.start();
        for (Cluster cluster : List.of(source, standby)) {
            cluster.admin().listConsumerGroupOffsets(Partitions.GROUP).all().get(); // creates the offsets topic
        }
        topics.createAll(random);
        access.start();
        operator.create();
        threads.add(SimProcess.current()
                .start(
                        "site",
                        () -> topics.runApplication(
                                name -> operator.link().promotionOf(name).isPresent())));
        threads.add(SimProcess.current().start("auditor", () -> {
            while (world.isWriting()) {
                audit.sample(random.pick(topics.all()), random);
                cutovers.checkFinished();
                Thread.sleep(ROUND_MS / 2);
            }
        }));
    }

    @Override
    public List<Action> actions() {
        List<Action> actions = new ArrayList<>(topics.actions());
        actions.addAll(operator.actions());
        actions.add(new Action("change access at the source", 15, access::change));
        actions.add(new Action("separate the clusters", 5, this::separate));
        faults.actions().stream()
                .filter(fault -> FAULTS.contains(fault.name()))
                .forEach(fault ->
                        actions.add(new Action("standby: " + fault.name(), 1 + fault.weight() / 3, fault.body())));
        if (migrates) {
            actions.add(new Action("promote", 20, operator::promoteSome));
        }
        return actions;
    }

    private void separate(SeededRandom duration) throws InterruptedException {
        Runnable repair = world.network.cut((from, to) -> source.has(from) && standby.has(to));
        Thread.sleep(duration.between(100, 8_000));
        repair.run();
    }

    @Override
    public void heal() throws Exception {
        faults.heal();
        operator.resume();
    }

    @Override
    public void drain() throws Exception {
        for (Thread thread : threads) {
            thread.join();
        }
    }

    @Override
    public void verify() throws Exception {
        if (!migrates) {
            for (Original original : topics.all()) {
                repairUntilNone(() -> differences(original));
            }
            world.await("the copies of the ACLs and quotas", access::isCopied);
            world.await("the copy of the view", this::followsView);
        }
        repairUntilNone(operator::promoteAll);
        cutovers.checkFinished();
        cutovers.resumeGroup();
        operator.delete();
        new KeyAudit(standby).verify("app.");
        standby.admin().close(Duration.ZERO);
        standby.machines.forEach(Machine::kill);
    }

    /** A link that polls keeps a deleted view, because it cannot tell that from a revoked permission. */
    private boolean followsView() {
        boolean copied = standby.image().topic(SourceTopics.VIEW).isPresent();
        return source.image().topic(SourceTopics.VIEW).isPresent() ? copied : !copied || kind != SourceKind.BRAID;
    }

    /** Waits, and meanwhile deletes the local topics that the manual tells an operator to delete. */
    private void repairUntilNone(Callable<List<String>> missing) throws Exception {
        world.awaitNone(() -> {
            List<String> left = missing.call();
            if (!left.isEmpty()) {
                for (TopicImage local : standby.image().topicsWithPrefix("")) {
                    if (operator.link().selects(local.name()) && !local.isView() && needsOperator(local)) {
                        operator.discard(local);
                    }
                }
                Thread.sleep(ROUND_MS);
            }
            return left;
        });
    }

    private boolean needsOperator(TopicImage local) throws InterruptedException {
        if (local.mirror().isEmpty()) {
            return true;
        }
        Original original = topics.all().stream()
                .filter(one -> one.id.equals(local.sourceId()))
                .findFirst()
                .orElse(null);
        if (original != null) {
            audit.checkFaults(original, local);
        }
        if (original == null || !local.isOrphanedCopy()) {
            return !local.mirror().orElseThrow().faults().isEmpty();
        }
        boolean retained =
                kind != SourceKind.BRAID && source.image().topic(local.name()).isEmpty();
        for (int partition = 0; partition < local.partitionCount(); partition++) {
            retained |= audit.read(original, local, partition)
                    .filter(log -> log.start() < log.end())
                    .isPresent();
        }
        return original.deleted && retained;
    }

    /** Describes the first difference between a topic and its copy. */
    private List<String> differences(Original original) throws InterruptedException {
        TopicImage topic = source.image().topic(original.id).orElse(null);
        TopicImage copy = original.copyIn(standby.image()).orElse(null);
        if (topic == null) {
            return copy == null ? List.of() : List.of("the deletion of the orphan " + copy);
        }
        String setting = source.image().settings(topic).get("max.message.bytes");
        if (copy == null
                || copy.partitionCount() != topic.partitionCount()
                || (setting != null
                        && topic.name().startsWith(SourceTopics.PREFIX)
                        && !setting.equals(standby.image().settings(copy).get("max.message.bytes")))) {
            return List.of("a copy of " + topic + " instead of " + copy);
        }
        Map<Integer, Long> ends = original.stored().stream()
                .collect(Collectors.toMap(write -> write.partition, write -> write.offset() + 1, Math::max));
        for (int partition : ends.keySet()) {
            // Unlike Kafka, the disguised source reports the log start offset of an idle partition only on request.
            long start = partition == 0 && kind == SourceKind.BRAID ? original.logStart : 0;
            if (audit.read(original, copy, partition)
                    .filter(log -> log.start() >= start && log.stableEnd() >= ends.get(partition))
                    .isEmpty()) {
                return List.of("a copy of " + topic.name() + "-" + partition + " from " + start + " to "
                        + ends.get(partition));
            }
        }
        long offset =
                originals.committed(topic).map(found -> found.committedOffset()).orElse(Long.MAX_VALUE);
        // The link raises an offset to the log start offset.
        boolean equal = audit.committed(original, copy)
                .filter(here -> here == offset
                        || (offset >= 0
                                && here > offset
                                && original.history.mayDelete(original.history
                                        .stored(0)
                                        .floorEntry(here - 1)
                                        .getValue())))
                .isPresent();
        return equal ? List.of() : List.of("the group's offset " + offset + " in the copy of " + topic.name());
    }
}
