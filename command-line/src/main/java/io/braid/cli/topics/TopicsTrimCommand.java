package io.braid.cli.topics;

import io.braid.broker.operations.Estimate;
import io.braid.cli.connection.Chunks;
import io.braid.cli.connection.ClientCommand;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Confirmation;
import io.braid.cli.console.DryRun;
import io.braid.cli.console.Failure;
import io.braid.cli.console.Progress;
import io.braid.cli.offsets.OffsetLookup;
import io.braid.cli.offsets.StartOffset;
import io.braid.cli.units.TimeArgument;
import io.braid.protocol.json.Fields;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.protocol.Errors;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "trim",
        description = {
            "Delete the oldest records of partitions by advancing their log start offsets.",
            "Prints the partitions that lose records."
        })
final class TopicsTrimCommand extends ClientCommand {

    /** The limit for error lines, because one cause can affect every partition. */
    private static final int MAX_ERRORS = 20;

    /** After this many topics, an empty one is no longer worth a request for its permissions and policy. */
    private static final int MAX_CHECKED_EMPTY = 100;

    /** The mutually exclusive ways to specify the first record to keep. */
    static final class Target {
        @Option(
                names = "--before",
                paramLabel = "OFFSET",
                description =
                        "Delete the records before an offset. -N keeps the last N offsets, and latest keeps none.")
        private Optional<StartOffset> offset = Optional.empty();

        @Option(
                names = "--before-time",
                paramLabel = "TIME",
                converter = TimeArgument.class,
                description =
                        "Delete up to the first record at or after a time, such as 2026-01-31T10:00:00Z, or 7d for"
                                + " seven days ago.")
        private Optional<Long> timeMs = Optional.empty();
    }

    @Parameters(
            paramLabel = "TOPIC[:N,N...]",
            arity = "1..*",
            description = "The topics, each optionally with a list of partitions.")
    private List<String> topics = new ArrayList<>();

    @ArgGroup(exclusive = true, multiplicity = "1")
    private Target target = new Target();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    private final Map<String, Boolean> allowed = new HashMap<>();
    private OffsetLookup logs;
    private RecordDeletion deletion;
    private long errors;
    private boolean printed;

    @Override
    protected void run() {
        List<List<TopicPartition>> chunks = new PartitionSelection(topics).chunks(options);
        Admin admin = connect(ClientOptions.SHORT_TIMEOUTS);
        try (OffsetLookup lookup = OffsetLookup.open(options, admin);
                RecordDeletion deleter = new RecordDeletion(options, admin);
                Progress progress = Progress.ofOutput(console, "partitions")) {
            logs = lookup;
            deletion = deleter;
            if (!dryRun.isSet() && confirmation.isNeeded()) {
                confirm(chunks);
            }
            forEachPlan(chunks, (chunk, plan) -> {
                trim(chunk.get(0).topic(), plan);
                progress.add(chunk.size());
            });
        }
        if (errors > MAX_ERRORS) {
            console.error((errors - MAX_ERRORS) + " more partitions failed");
        } else if (errors == 0 && !printed) {
            console.error("nothing to trim: no partition has records before that position");
        }
    }

    /** The log start offsets of a chunk, and the new ones by partition number. */
    private record Plan(Map<TopicPartition, Long> starts, Map<Integer, Long> offsets) {}

    /** Plans every chunk an extra time, so that memory use does not grow with the number of partitions. */
    private void confirm(List<List<TopicPartition>> chunks) {
        long[] records = {0};
        forEachPlan(
                chunks,
                (chunk, plan) -> plan.starts.forEach((partition, start) ->
                        records[0] += plan.offsets.getOrDefault(partition.partition(), start) - start));
        if (records[0] > 0) {
            confirmation.require(console, Estimate.ofDeletion(records[0]).text());
        } else if (hasFailed()) {
            throw CliException.failed("nothing was changed");
        }
        errors = 0;
    }

    /** Looks up the ends of many topics together, because each lookup of a new topic renews the metadata of the others. */
    private void forEachPlan(List<List<TopicPartition>> chunks, BiConsumer<List<TopicPartition>, Plan> each) {
        for (List<List<TopicPartition>> group : Chunks.grouped(chunks)) {
            // The ends come first, so that records that arrive during the search by time are kept.
            Map<TopicPartition, Long> ends = logs.of(Chunks.joined(group), OffsetLookup.LATEST, this::onFailure);
            group.forEach(chunk -> each.accept(chunk, plan(chunk, ends)));
        }
    }

    private Plan plan(List<TopicPartition> chunk, Map<TopicPartition, Long> ends) {
        List<TopicPartition> existing = chunk.stream().filter(ends::containsKey).toList();
        List<TopicPartition> written =
                existing.stream().filter(one -> ends.get(one) > 0).toList();
        boolean skips = written.isEmpty() && allowed.size() >= MAX_CHECKED_EMPTY;
        if (existing.isEmpty() || skips || !isAllowed(existing.get(0))) {
            return new Plan(Map.of(), Map.of());
        }
        Map<TopicPartition, Long> starts = new HashMap<>(logs.of(written, OffsetLookup.EARLIEST, this::onFailure));
        Map<TopicPartition, Long> timed = target.timeMs
                .map(ms -> logs.of(written, ms, (partition, failure) -> {
                    onFailure(partition, failure);
                    starts.remove(partition);
                }))
                .orElse(Map.of());
        Map<Integer, Long> plan = new TreeMap<>();
        starts.forEach((partition, start) -> {
            long end = ends.get(partition);
            long offset = firstKept(start, end, timed.getOrDefault(partition, -1L));
            if (offset > end) {
                reject(name(partition) + ": offset " + offset + " is past the end offset " + end
                        + "; pass --before latest to delete all records");
            } else if (offset > start) {
                plan.put(partition.partition(), offset);
            }
        });
        return new Plan(starts, plan);
    }

    private void trim(String topic, Plan plan) {
        Map<Integer, Errors> failed = dryRun.isSet() ? Map.of() : deletion.delete(topic, plan.offsets);
        plan.offsets.forEach((number, offset) -> {
            TopicPartition partition = new TopicPartition(topic, number);
            if (failed.containsKey(number)) {
                onFailure(partition, failed.get(number).exception());
            } else {
                print(partition, plan.starts.get(partition), offset);
            }
        });
    }

    private long firstKept(long start, long end, long timed) {
        return target.offset
                .map(to -> to.kind() == StartOffset.Kind.ABSOLUTE ? to.value() : to.in(start, end))
                .orElse(timed < 0 ? end : Math.min(timed, end));
    }

    /** Lets the broker check a topic once, with a deletion before offset 0, which deletes nothing. */
    private boolean isAllowed(TopicPartition partition) {
        String topic = partition.topic();
        if (!allowed.containsKey(topic)) {
            Errors error = deletion.delete(topic, Map.of(partition.partition(), 0L))
                    .getOrDefault(partition.partition(), Errors.NONE);
            Optional<String> problem = Optional.ofNullable(
                    switch (error) {
                        case POLICY_VIOLATION ->
                            "a compacted topic keeps the last record of each key; run 'braid topics" + " alter " + topic
                                    + " --config cleanup.policy=compact,delete' first";
                        case INVALID_TOPIC_EXCEPTION ->
                            "views and internal topics cannot be trimmed; for a view, trim the"
                                    + " topics that it covers";
                        case TOPIC_AUTHORIZATION_FAILED ->
                            Failure.oneLine(error.exception("trimming requires the delete operation"));
                        default -> null; // Other errors concern only this partition.
                    });
            problem.ifPresent(text -> reject("topic " + topic + ": " + text));
            allowed.put(topic, problem.isEmpty());
        }
        return allowed.get(topic);
    }

    private void print(TopicPartition partition, long before, long offset) {
        printed = true;
        printChange(
                dryRun,
                "trim",
                "trimmed",
                Fields.of("topic", partition.topic())
                        .with("partition", partition.partition())
                        .with("before", before)
                        .with("offset", offset),
                partition.topic() + " partition=" + partition.partition() + " from=" + before + " to=" + offset);
    }

    private void onFailure(TopicPartition partition, Throwable error) {
        reject(
                Failure.root(error) instanceof UnknownTopicOrPartitionException
                        ? name(partition) + " does not exist"
                        : name(partition) + ": " + Failure.oneLine(error));
    }

    private static String name(TopicPartition partition) {
        return "partition " + partition.partition() + " of topic " + partition.topic();
    }

    private void reject(String message) {
        if (++errors <= MAX_ERRORS) {
            fail(message);
        }
    }
}
