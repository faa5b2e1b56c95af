package io.braid.chaos;

import io.braid.chaos.fault.Fault;
import io.braid.perf.measure.ClientKind;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What one run is to do.
 *
 * @param lengthMs time with faults; start, mending and the last reading come on top
 * @param client the library of all clients
 * @param kafkaHome nodes of Apache Kafka from there, in place of Braid's
 * @param braid the command bin/braid
 * @param directory for data, outputs and the history
 * @param heap of a node
 * @param rate records a second
 * @param transactions whether there are transactions beside the other load
 * @param gateways whether all clients reach one node at a time, which passes on what others lead
 * @param mix whether the feature mix runs alongside the other load
 * @param settings of every node, over those that suit a short run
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
        Map<String, String> settings) {

    static final String TOPIC = "chaos";
    static final String HISTORY = "history.jsonl";

    Path history() {
        return directory.resolve(HISTORY);
    }

    int replicas() {
        return Math.min(3, nodes);
    }

    int minInSync() {
        return Math.min(plant.minInSync(), replicas());
    }

    /** The command line that does the same. */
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
        kafkaHome.ifPresent(home -> command.append(" --kafka-home ").append(home));
        settings.forEach((key, value) ->
                command.append(" --set ").append(key).append('=').append(value));
        return command.toString();
    }
}
