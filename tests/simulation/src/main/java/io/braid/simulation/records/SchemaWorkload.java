package io.braid.simulation.records;

import io.braid.broker.schema.SchemaFormat;
import io.braid.broker.schema.registry.NewSchema;
import io.braid.broker.schema.registry.Registry;
import io.braid.broker.schema.registry.RegistryException;
import io.braid.image.SchemaSubject;
import io.braid.image.SchemaTable;
import io.braid.image.SchemaVersion;
import io.braid.protocol.Principal;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Bug;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.cluster.Workload;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;

/** Registers conflicting schemas on all brokers concurrently, and immediately writes records with the new ids. */
public final class SchemaWorkload extends Actor implements Workload {
    public static final List<Bug> BUGS = List.of(new Bug(
            "stale-compatibility-check",
            "the controller adds a version although the subject has changed since its compatibility check",
            "schemas",
            cluster -> Probes.skip("io.braid.image.SchemaTable.revision", 0L)));

    /** Each subject validates the topic of the same name. */
    private static final List<String> SUBJECTS = List.of("typed.a", "typed.b");

    private static final List<String> TYPES = List.of("int", "string", "boolean");

    private final Map<String, Candidate> candidates = new HashMap<>();
    private final Map<Integer, Candidate> byId = new HashMap<>();
    private final Map<Candidate, Integer> ids = new HashMap<>();
    private final List<SchemaVersion> acknowledged = new ArrayList<>();
    private final BlockingQueue<SchemaVersion> toWrite = new LinkedBlockingQueue<>();
    private int races;

    /** A record with one optional field. Two are incompatible if they give the same field different types. */
    private record Candidate(int field, String type) {
        String text() {
            return String.format(
                            Locale.ROOT,
                            "{'type':'record','name':'R','fields':[{'name':'f%d','type':['null','%s'],'default':null}]}",
                            field,
                            type)
                    .replace('\'', '"');
        }
    }

    public SchemaWorkload(Cluster cluster) {
        super(cluster);
    }

    @Override
    public void start() throws Exception {
        for (String subject : SUBJECTS) {
            cluster.createTopic(new NewTopic(subject, 1, (short) 3)
                    .configs(Map.of("value.schema.subject", subject, "value.schema.validation", "payload")));
        }
        world.spawn("schema-producer", () -> {
            try (KafkaProducer<String, String> producer = cluster.kafkaProducer("linger.ms=0")) {
                while (world.isWriting()) {
                    SchemaVersion version = toWrite.poll(1, TimeUnit.SECONDS);
                    if (version != null) {
                        write(producer, version);
                    }
                }
            }
        });
    }

    @Override
    public List<Action> actions() {
        return List.of(
                new Action("register schemas", 150, this::race),
                new Action("register schemas during an election", 15, random -> {
                    race(random);
                    Thread.sleep(random.below(10));
                    cluster.quorum.forceElection();
                }));
    }

    private void race(SeededRandom random) {
        int field = races++ / 2;
        for (Machine broker : cluster.machines) {
            if (broker.isServing()) {
                Registry registry = Probes.read(broker.node(), "broker.components.node.schemas", Registry.class);
                String subject = random.pick(SUBJECTS);
                Candidate candidate = new Candidate(field, random.pick(TYPES));
                candidates.put(candidate.text(), candidate);
                broker.process().start("registration", () -> register(registry, subject, candidate));
            }
        }
    }

    private void register(Registry registry, String subject, Candidate candidate) throws InterruptedException {
        try {
            SchemaVersion version = registry.register(
                            Principal.ANONYMOUS, subject, new NewSchema(SchemaFormat.AVRO, candidate.text()))
                    .get();
            world.tally.count("schemas registered");
            checkId(version.id(), candidate);
            check(registry.table());
            acknowledged.add(version);
            toWrite.add(version);
        } catch (ExecutionException e) {
            world.log("cannot register " + candidate + ": " + e.getCause());
            boolean incompatible = e.getCause() instanceof RegistryException rejected
                    && rejected.code() == RegistryException.INCOMPATIBLE;
            world.tally.count(incompatible ? "schemas incompatible" : "schema registrations failed");
        }
    }

    private void write(KafkaProducer<String, String> producer, SchemaVersion version) {
        // A zero byte selects the union's null branch.
        ProducerRecord<String, String> record = new ProducerRecord<>(version.subject(), "\0");
        record.headers()
                .add(
                        "__value_schema_id",
                        ByteBuffer.allocate(5).putInt(1, version.id()).array());
        var unused = producer.send(record, (written, failure) -> {
            world.check(
                    !(failure instanceof InvalidRecordException),
                    "every broker accepts a registered schema",
                    () -> version + ": " + failure);
            world.tally.count(failure == null ? "schema records written" : "schema records failed");
        });
    }

    private void checkId(int id, Candidate candidate) {
        byId.putIfAbsent(id, candidate);
        ids.putIfAbsent(candidate, id);
        world.check(
                byId.get(id).equals(candidate) && ids.get(candidate) == id,
                "each schema has one id, and each id one schema",
                () -> candidate + " has the ids " + ids.get(candidate) + " and " + id + ", which belongs to "
                        + byId.get(id));
    }

    private void check(SchemaTable table) {
        for (SchemaSubject subject : table.subjects()) {
            Candidate previous = null;
            for (SchemaVersion version : subject.versions()) {
                Candidate candidate =
                        candidates.get(table.byId(version.id()).orElseThrow().text());
                checkId(version.id(), candidate);
                world.check(
                        previous == null || previous.field != candidate.field,
                        "each version is new and compatible with the previous one",
                        () -> version + " is " + candidate);
                previous = candidate;
            }
        }
    }

    @Override
    public void verify() throws Exception {
        for (Machine broker : cluster.machines) {
            world.awaitNone(() -> acknowledged.stream()
                    .filter(version -> !broker.isServing()
                            || !broker.image()
                                    .schemas()
                                    .version(version.subject(), version.version())
                                    .equals(Optional.of(version)))
                    .map(version -> "the acknowledged " + version + " on " + broker)
                    .toList());
        }
        check(cluster.image().schemas());
    }
}
