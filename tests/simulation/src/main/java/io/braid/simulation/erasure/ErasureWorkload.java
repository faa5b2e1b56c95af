package io.braid.simulation.erasure;

import io.braid.broker.operator.AlterErasuresRequest;
import io.braid.broker.operator.EraseRequest;
import io.braid.broker.operator.EraseResponse;
import io.braid.broker.operator.ErasuresResponse;
import io.braid.broker.operator.Receipts;
import io.braid.image.Erasure;
import io.braid.image.ErasureTarget;
import io.braid.image.config.TopicScope;
import io.braid.image.receipt.ErasureLocation;
import io.braid.image.receipt.ErasureStep;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.cluster.Requests;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.faults.Outages;
import io.braid.simulation.kernel.SimProcess;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;

/** Erases keys, topics and prefixes, and searches all files and objects as soon as a receipt reports completion. */
public final class ErasureWorkload extends Actor implements Workload {

    private static final long POLL_MS = 50;
    private static final int FETCH_BYTES = 1 << 20;
    private static final long MAX_OFFLINE_MS = 20_000;

    /** Enough for the checks that would complete a receipt. */
    private static final long RECEIPT_MS = 3_000;

    private final Customers customers;
    private final Optional<StandbyCluster> standby;
    private final Optional<RejectingWorker> worker;
    private final Requests requests = new Requests();
    private final List<Long> unchecked = new ArrayList<>();
    private final Set<String> erasedValues = new TreeSet<>();
    private final SeededRandom abandoning = world.random("abandoning");
    private final SeededRandom leaving = world.random("leaving tombstones");

    /** The keys of all requests, and of those that leave a tombstone. */
    private final Set<String> requestedKeys = new TreeSet<>();

    private final Set<String> readableKeys = new TreeSet<>();
    private int requesting;

    public ErasureWorkload(Cluster cluster) {
        super(cluster);
        customers = new Customers(cluster);
        SeededRandom random = world.random("erasure");
        // The probes of mirroring would also affect this link.
        standby = random.oneIn(3) && !world.has("mirroring")
                ? Optional.of(new StandbyCluster(cluster))
                : Optional.empty();
        worker = world.random("rejections").oneIn(2)
                ? Optional.of(new RejectingWorker(cluster, customers))
                : Optional.empty();
        if (world.features().size() == 1 && random.oneIn(2)) {
            // Only erasures then seal segments and remove deleted topics.
            cluster.set("log.roll.ms=3600000 log.rewrite.max.dead.age.ms=3600000 log.rewrite.sort.after.ms=3600000");
        }
    }

    @Override
    public void start() throws Exception {
        customers.start();
        if (worker.isPresent()) {
            worker.get().start();
        }
        if (standby.isPresent()) {
            standby.get().start();
        }
    }

    @Override
    public List<Action> actions() {
        List<Action> actions = new ArrayList<>(List.of(
                new Action("erase keys", 25, this::eraseKeys),
                new Action("erase topics", 8, this::eraseTopics),
                new Outages(cluster).overlapping("kill during an erasure", 6, (machine, random) -> {
                    eraseKeys(random);
                    Thread.sleep(random.between(0, 1_500));
                    machine.kill();
                    Thread.sleep(random.between(0, 12_000));
                    return machine::start;
                }),
                new Outages(cluster).overlapping("erase while a replica is offline", 10, this::eraseWithout)));
        worker.ifPresent(one -> actions.add(new Action("erase during a dead letter's write", 20, random -> {
            Optional<MarkedRecord> copied = one.delayLetter();
            if (copied.isPresent()) {
                erase(TopicScope.topic(copied.get().topic), List.of(copied.get().key), random);
            }
        })));
        standby.ifPresent(one -> actions.addAll(one.actions()));
        return actions;
    }

    /** Keeps a machine down until it is the only broker that the receipt waits for. */
    private SimProcess.Task eraseWithout(Machine machine, SeededRandom random) throws Exception {
        long id = eraseKeys(random);
        machine.kill();
        for (long endMs = world.nowMs() + MAX_OFFLINE_MS; world.nowMs() < endMs; Thread.sleep(POLL_MS)) {
            if (cluster.machines.stream()
                    .allMatch(other -> other == machine || receipt(id).hasEnded(ErasureLocation.broker(other.id)))) {
                world.tally.count("erasures that waited for an offline broker");
                Thread.sleep(RECEIPT_MS);
                break;
            }
        }
        return machine::start;
    }

    private long eraseKeys(SeededRandom random) throws Exception {
        String topic = random.oneIn(3) ? Customers.PROFILES : Customers.ORDERS;
        return erase(
                TopicScope.topic(topic),
                Stream.generate(() -> customers.keyIn(topic, customers.leave(random)))
                        .limit(random.between(1, 3))
                        .toList(),
                random);
    }

    private void eraseTopics(SeededRandom random) throws Exception {
        String topic = random.pick(Customers.IDLE);
        erase(
                random.oneIn(2) ? TopicScope.topic(topic) : TopicScope.prefix(topic.substring(0, topic.length() - 1)),
                List.of(),
                random);
    }

    /** Starts an erasure, and returns its id. A record that is in flight during the request may be erased or survive. */
    private long erase(TopicScope scope, List<String> keys, SeededRandom random) throws Exception {
        Predicate<MarkedRecord> covered =
                record -> scope.contains(record.topic) && (keys.isEmpty() || keys.contains(record.key));
        List<MarkedRecord> earlier = customers.records.stream()
                .filter(covered)
                .filter(record -> record.offset >= 0)
                .toList();
        requireFound(earlier);
        earlier.forEach(record -> record.erased = true);
        boolean tombstones = customers.allowsTombstones && scope.name().equals(Customers.ORDERS) && leaving.oneIn(2);
        for (String key : new TreeSet<>(keys)) {
            if (requestedKeys.add(key) && tombstones) {
                customers.tombstones.add(key);
            } else {
                customers.tombstones.remove(key);
            }
        }
        if (tombstones) {
            readableKeys.addAll(keys);
            world.tally.count("erasures with tombstones");
        }
        EraseRequest request = new EraseRequest(
                random.nextLong(),
                scope.name(),
                scope.prefixed(),
                keys.stream().map(key -> key.getBytes(StandardCharsets.UTF_8)).toList(),
                random.between(1, 60_000),
                false,
                tombstones);
        requesting++;
        List<Integer> running = new ArrayList<>();
        world.await("the start of " + request.summary(), () -> {
            running.clear();
            running.addAll(cluster.image().runningBrokerIds());
            Optional<EraseResponse> response =
                    requests.send(random.pick(cluster.machines), request, EraseResponse.class);
            world.log(request.summary() + " " + keys + ": " + response.map(one -> one.error() + " " + one.message()));
            running.removeIf(
                    broker -> response.filter(one -> one.error() == Errors.NONE).isEmpty());
            return cluster.image().erasures().get(request.id()).isPresent();
        });
        customers.records.stream().filter(covered).forEach(record -> record.removable = true);
        requesting--;
        unchecked.add(request.id());
        SimProcess.current().start("receipt", () -> followReceipt(request.id(), earlier));
        running.retainAll(cluster.image().runningBrokerIds());
        running.forEach(broker ->
                SimProcess.current().start("erased-reader", () -> requireHidden(cluster.machine(broker), earlier)));
        return request.id();
    }

    /** Fetches the records' topics and dead letters from a broker's leaders and followers, once their erasure has succeeded. */
    private void requireHidden(Machine broker, List<MarkedRecord> erased) throws InterruptedException {
        FetchRequestData fetch = new FetchRequestData().setRackId("any").setMaxBytes(FETCH_BYTES);
        Stream.concat(erased.stream().map(record -> record.topic), Stream.of(RejectingWorker.TOPIC))
                .distinct()
                .flatMap(name -> cluster.image().topic(name).stream())
                .forEach(topic -> fetch.topics()
                        .add(new FetchRequestData.FetchTopic()
                                .setTopicId(topic.id())
                                .setPartitions(IntStream.range(0, topic.partitionCount())
                                        .mapToObj(partition -> new FetchRequestData.FetchPartition()
                                                .setPartition(partition)
                                                .setPartitionMaxBytes(FETCH_BYTES))
                                        .toList())));
        Set<String> received = new HashSet<>();
        requests.send(broker, fetch, FetchResponseData.class).stream()
                .flatMap(response -> response.responses().stream())
                .flatMap(topic -> topic.partitions().stream())
                .forEach(partition -> FetchResponse.recordsOrFail(partition)
                        .records()
                        .forEach(record -> {
                            if (record.hasValue()) {
                                received.add(StandardCharsets.ISO_8859_1
                                        .decode(record.value())
                                        .toString());
                            }
                        }));
        for (MarkedRecord record : erased) {
            world.check(
                    !received.contains(record.value),
                    "no reader receives a record after its erasure has succeeded",
                    () -> "broker " + broker.id + " returned " + record);
        }
        if (!received.isEmpty()) {
            world.tally.count("reads after an erasure");
        }
    }

    /** Proves that the search can find the records, unless a concurrent request may have erased them. */
    private void requireFound(List<MarkedRecord> earlier) {
        Map<String, String> found = Markers.searchDespiteFaults(cluster);
        for (MarkedRecord record : earlier) {
            String location = found.get(record.value);
            world.check(
                    location != null || record.erased || !record.mustSurvive() || requesting > 0,
                    "the search finds a record before its erasure",
                    record::toString);
            if (location != null) {
                world.tally.count("markers found in " + (location.startsWith(cluster.name) ? "files" : "objects"));
            }
        }
    }

    private void followReceipt(long id, List<MarkedRecord> earlier) throws InterruptedException {
        while (!receipt(id).isFinished()) {
            abandonOtherStandbys(receipt(id));
            Thread.sleep(POLL_MS);
        }
        Set<String> markers = new TreeSet<>();
        earlier.forEach(record -> markers.addAll(List.of(record.key, record.value)));
        customers.records.stream()
                .filter(record -> !markers.contains(record.value))
                .forEach(record -> markers.remove(record.key));
        markers.removeAll(readableKeys);
        requireAbsent(markers, "a complete erasure leaves no copy");
        earlier.forEach(record -> erasedValues.add(record.value));
        world.tally.count("erasures completed" + (standby.isPresent() ? " with a standby" : ""));
        unchecked.remove(id);
    }

    /**
     * An operator can make any topic a dead-letter topic, even one that the link of {@code mirroring} copies. That standby delays an
     * erasure by a day and is promoted meanwhile, so the operator must abandon it.
     */
    private void abandonOtherStandbys(Erasure erasure) throws InterruptedException {
        boolean hasOtherTopics = erasure.targets().stream()
                .map(ErasureTarget::name)
                .anyMatch(name -> !name.startsWith(Customers.PREFIX) && !name.equals(RejectingWorker.TOPIC));
        for (ErasureStep step : erasure.steps()) {
            if (hasOtherTopics
                    && world.has("mirroring")
                    && step.isPending()
                    && step.location().kind() == ErasureLocation.Kind.STANDBY) {
                requests.send(
                        abandoning.pick(cluster.machines),
                        new AlterErasuresRequest(
                                AlterErasuresRequest.Action.ABANDON,
                                erasure.request().name(),
                                Receipts.location(step.location())),
                        ErasuresResponse.class);
            }
        }
    }

    private Erasure receipt(long id) {
        return cluster.image().erasures().get(id).orElseThrow();
    }

    private void requireAbsent(Set<String> markers, String invariant) {
        Map<String, String> found = Markers.search(cluster);
        standby.ifPresent(one -> found.putAll(Markers.search(one.cluster)));
        for (MarkedRecord record : customers.records) {
            for (String marker : List.of(record.value, record.key)) {
                world.check(
                        !markers.contains(marker) || !found.containsKey(marker),
                        invariant,
                        () -> found.get(marker) + " has " + marker + " of " + record);
            }
        }
    }

    /** Erases once more, now on idle shards. */
    @Override
    public void drain() throws Exception {

        SeededRandom random = world.random("idle erasure");
        eraseKeys(random);
        eraseTopics(random);
    }

    @Override
    public void verify() throws Exception {
        world.awaitNone(() -> unchecked.stream()
                .map(this::receipt)
                .map(erasure -> "the erasure " + erasure.request().name() + ": "
                        + erasure.steps().stream()
                                .filter(ErasureStep::isPending)
                                .toList())
                .toList());
        customers.verify(cluster);
        if (worker.isPresent()) {
            worker.get().verify();
        }
        if (standby.isPresent()) {
            customers.verify(standby.get().cluster);
        }
        requireAbsent(erasedValues, "erased records do not return");
        standby.ifPresent(StandbyCluster::stop);
    }
}
