package io.braid.cli.topics;

import io.braid.broker.config.key.TopicKeys;
import io.braid.broker.operations.KeyIndexState;
import io.braid.cli.catalog.TopicCatalog;
import io.braid.cli.console.Console;
import io.braid.cli.console.Failure;
import io.braid.cli.console.Progress;
import io.braid.cli.topics.PartitionLogs.Log;
import io.braid.protocol.json.Fields;
import io.braid.protocol.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Prints topic descriptions as they arrive, because a topic can have very many partitions. Holds back one batch of
 * partitions, to look up their offsets and sizes together. Confined to one thread.
 */
final class DescriptionPrinter implements TopicCatalog.Visitor {

    private static final int BATCH_PARTITIONS = 5000;

    /** Topics take more memory than partitions, especially with all their configs. */
    private static final int BATCH_TOPICS = 1000;

    private final Console console;
    private final boolean json;
    private final Optional<PartitionLogs> logs;
    private final Progress progress;
    private final Consumer<String> failures;

    /** The output that waits for the logs of the current batch. */
    private final List<Consumer<Map<TopicPartition, Log>>> pending = new ArrayList<>();

    private final Map<Integer, List<TopicPartition>> byLeader = new HashMap<>();
    private int partitions;
    private int topics;
    private String topic = "";
    private boolean first;

    /** @param logs empty to omit offsets and sizes */
    DescriptionPrinter(
            Console console, boolean json, Optional<PartitionLogs> logs, Progress progress, Consumer<String> failures) {
        this.console = console;
        this.json = json;
        this.logs = logs;
        this.progress = progress;
        this.failures = failures;
    }

    @Override
    public void onTopic(TopicCatalog.Summary summary) {
        topic = summary.topic().name();
        topics++;
        Optional<CompletableFuture<KeyIndexState>> index =
                logs.filter(source -> hasKeyIndex(summary)).map(source -> source.keyIndex(topic));
        pending.add(found -> print(summary, index.map(CompletableFuture::join)));
    }

    private static boolean hasKeyIndex(TopicCatalog.Summary summary) {
        String setting = summary.settings().get(TopicKeys.KEY_INDEX.name());
        return setting != null
                && summary.topic().viewOf().isEmpty()
                && TopicKeys.KEY_INDEX.type().parse(setting);
    }

    @Override
    public void onPartition(TopicCatalog.Partition partition) {
        TopicPartition name = new TopicPartition(topic, partition.number());
        if (partition.leader() >= 0) {
            byLeader.computeIfAbsent(partition.leader(), id -> new ArrayList<>())
                    .add(name);
        }
        pending.add(found -> print(partition, found.getOrDefault(name, Log.UNKNOWN)));
        if (++partitions == BATCH_PARTITIONS || topics >= BATCH_TOPICS) {
            flush();
        }
    }

    @Override
    public void onEnd() {
        if (json) {
            pending.add(found -> console.line("]}"));
        }
    }

    @Override
    public void onFailure(String name, Throwable reason) {
        failures.accept(Failure.ofTopic(name, reason));
    }

    /** Prints everything that has arrived. */
    void flush() {
        Map<TopicPartition, Log> found = logs.map(source -> source.of(byLeader)).orElse(Map.of());
        pending.forEach(output -> output.accept(found));
        progress.add(partitions);
        pending.clear();
        byLeader.clear();
        partitions = 0;
        topics = 0;
    }

    private void print(TopicCatalog.Summary summary, Optional<KeyIndexState> index) {
        TopicCatalog.Listing listing = summary.topic();
        if (json) {
            String object = Json.of(Fields.of("topic", listing.name())
                    .with("id", listing.id())
                    .with("internal", listing.internal())
                    .with("configs", summary.settings())
                    .with("keyIndex", index.map(KeyIndexState::fields)));
            console.text(object.substring(0, object.length() - 1) + ",\"partitions\":[");
            first = true;
            return;
        }
        console.line("topic=" + listing.name() + " id=" + listing.id() + " partitions=" + summary.partitions()
                + " replication-factor=" + summary.replicationFactor()
                + (summary.settings().isEmpty() ? "" : " " + Fields.text(summary.settings())));
        index.filter(state -> !state.isReady())
                .ifPresent(state -> console.line("  key-index=" + state.name()
                        + (state.percent().isPresent()
                                ? " progress=" + state.percent().getAsInt() + "%"
                                : "")));
    }

    private void print(TopicCatalog.Partition partition, Log log) {
        Fields fields = Fields.of("partition", partition.number())
                .with("leader", partition.leader())
                .with("replicas", json ? partition.replicas() : ids(partition.replicas()))
                .with("isr", json ? partition.isr() : ids(partition.isr()));
        if (logs.isPresent()) {
            fields.with("start", log.start()).with("end", log.end()).with("bytes", log.bytes());
        }
        if (json) {
            console.text((first ? "" : ",") + Json.of(fields));
            first = false;
        } else {
            console.line("  " + Fields.text(fields));
        }
    }

    /** An empty list of ids is printed as nothing, not as a dash. */
    private static String ids(List<Integer> ids) {
        return ids.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
