package io.braid.chaos;

import io.braid.chaos.fault.Fault;
import io.braid.chaos.load.LoadPlan;
import io.braid.perf.measure.ClientKind;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Parameters of a run.
 *
 * @param lengthMs the duration of fault injection, excluding startup, recovery and the final read
 * @param client the client library
 * @param kafkaHome the Apache Kafka installation to run instead of Braid
 * @param braid the path of bin/braid
 * @param directory the directory for data, logs and the history
 * @param heap the heap size of each node
 * @param rate records per second
 * @param transactions whether the load includes transactions
 * @param gateways whether each client connects to one gateway at a time
 * @param mix whether the feature mix runs alongside the other load
 * @param store whether the nodes archive their records in an object store
 * @param settings node configuration that overrides the defaults for short runs
 */
record RunPlan(
        long seed,
        long lengthMs,
        int nodes,
        Set<Fault> faults,
        PlantedBug plant,
        ClientKind client,
        Optional<Path> kafkaHome,
        Path braid,
        Path directory,
        String heap,
        int partitions,
        int rate,
        boolean transactions,
        boolean gateways,
        boolean mix,
        boolean store,
        Map<String, String> settings) {

    static final String TOPIC = "chaos";
    static final String HISTORY = "history.jsonl";

    Path history() {
        return directory.resolve(HISTORY);
    }

    /** Returns this plan for another cluster. */
    RunPlan on(int count, Optional<Path> kafka, Path data) {
        return new RunPlan(
                seed,
                lengthMs,
                count,
                faults,
                plant,
                client,
                kafka,
                braid,
                data,
                heap,
                partitions,
                rate,
                transactions,
                gateways,
                mix,
                store,
                settings);
    }

    String broker() {
        return kafkaHome.isPresent() ? "kafka" : "braid";
    }

    LoadPlan load(String topic, int recordBytes, int membersPerGroup) {
        return new LoadPlan(client, topic, partitions, rate, recordBytes, membersPerGroup, seed);
    }

    int replicas() {
        return Math.min(3, nodes);
    }

    int minInSync() {
        return Math.min(plant.minInSync(), replicas());
    }

    /** Returns the command line that repeats this run. */
    String replay() {
        StringBuilder command = new StringBuilder("bin/braid chaos --seed " + seed + " --minutes "
                + (lengthMs % 60_000 == 0 ? Long.toString(lengthMs / 60_000) : Double.toString(lengthMs / 60_000.0))
                + " --nodes " + nodes);
        if (plant == PlantedBug.NONE) {
            command.append(" --faults ").append(Fault.text(faults));
        } else {
            command.append(" --plant ").append(plant.text());
        }
        command.append(" --partitions ").append(partitions).append(" --rate ").append(rate);
        if (client != ClientKind.KAFKA) {
            command.append(" --client ").append(client.text());
        }
        if (!transactions) {
            command.append(" --no-transactions");
        }
        if (gateways && plant == PlantedBug.NONE) {
            command.append(" --gateways");
        }
        if (!mix && plant == PlantedBug.NONE && kafkaHome.isEmpty()) {
            command.append(" --no-mix");
        }
        if (mix && !store && plant == PlantedBug.NONE) {
            command.append(" --no-store");
        }
        kafkaHome.ifPresent(home -> command.append(" --kafka-home ").append(home));
        settings.forEach((key, value) ->
                command.append(" --set ").append(key).append('=').append(value));
        return command.toString();
    }
}
