package io.braid.cli.topics;

import io.braid.broker.config.TopicKeys;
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
import java.util.Objects;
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

    /** The output that waits for the logs of the current batch. */
    private final List<Consumer<Map<TopicPartition, Log>>> pending = new ArrayList<>();

    private final Map<Integer, List<TopicPartition>> byLeader = new HashMap<>();
    private int partitions;
    private int topics;
    private String topic = "";
    private boolean first;
    private boolean failed;

    /** @param logs empty to omit offsets and sizes */
    DescriptionPrinter(Console console, boolean json, Optional<PartitionLogs> logs, Progress progress) {
        this.console = console;
        this.json = json;
        this.logs = logs;
        this.progress = progress;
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
        failed = true;
        console.error(Failure.ofTopic(name, reason));
    }

    boolean failed() {
        return failed;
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
                    .with("id", listing.id().toString())
                    .with("internal", listing.internal())
                    .with("configs", summary.settings())
                    .withIf(
                            index.isPresent(),
                            "keyIndex",
                            index.map(KeyIndexState::fields).orElse(null)));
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
        if (json) {
            Map<String, Object> fields = Fields.of("partition", partition.number())
                    .with("leader", partition.leader())
                    .with("replicas", partition.replicas())
                    .with("isr", partition.isr());
            if (logs.isPresent()) {
                fields.putAll(
                        Fields.of("start", log.start()).with("end", log.end()).with("bytes", log.bytes()));
            }
            console.text((first ? "" : ",") + Json.of(fields));
            first = false;
            return;
        }
        console.line("  partition=" + partition.number() + " leader=" + partition.leader() + " replicas="
                + ids(partition.replicas()) + " isr=" + ids(partition.isr())
                + (logs.isEmpty()
                        ? ""
                        : " start=" + text(log.start()) + " end=" + text(log.end()) + " bytes=" + text(log.bytes())));
    }

    private static String text(Long value) {
        return Objects.toString(value, "-");
    }

    private static String ids(List<Integer> ids) {
        return ids.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
