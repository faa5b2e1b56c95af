package io.braid.cli.groups;

import io.braid.cli.connection.ClientOptions;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Console;
import io.braid.cli.console.Progress;
import io.braid.cli.offsets.OffsetLookup;
import io.braid.cli.offsets.StartOffset;
import io.braid.cli.topics.TopicCatalog;
import io.braid.client.consumer.PartitionSet;
import io.braid.protocol.json.Json;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "reset",
        description = {
            "Reset the committed offsets of a group that has no members.",
            "An offset that is out of range is replaced by the nearest valid offset."
        },
        sortOptions = false)
final class GroupsResetCommand implements Callable<Integer> {

    /** The mutually exclusive reset targets. */
    static final class Target {
        @Option(
                names = "--to",
                paramLabel = "OFFSET",
                converter = StartOffset.Converter.class,
                description = "Reset to an offset, -N for N records before the end, earliest or latest.")
        private Optional<StartOffset> offset = Optional.empty();

        @Option(
                names = "--to-time",
                paramLabel = "TIME",
                description =
                        "Reset to the first record at or after a time, such as 2026-01-31T10:00:00Z, or to the end if"
                                + " there is no such record.")
        private Optional<String> time = Optional.empty();

        @Option(
                names = "--shift",
                paramLabel = "N",
                description = "Shift offsets by N records; negative values rewind.")
        private Optional<Long> shift = Optional.empty();
    }

    @Parameters(paramLabel = "GROUP", description = "The group id.")
    private String group = "";

    @ArgGroup(exclusive = true, multiplicity = "1")
    private Target target = new Target();

    @Option(
            names = "--topic",
            paramLabel = "TOPIC[:N,N...]",
            description = "A topic to reset, optionally with a list of partitions. Default: all partitions for which"
                    + " the group has a committed offset.")
    private List<String> topics = new ArrayList<>();

    @Option(names = "--dry-run", description = "Print the new offsets without committing them.")
    private boolean dryRun;

    @Mixin
    private ClientOptions options = new ClientOptions();

    private final Console console;

    GroupsResetCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() {
        Optional<Long> timeMs = target.time.map(GroupsResetCommand::milliseconds);
        try (GroupsClient client = GroupsClient.connect(console, options);
                Progress progress = Progress.ofOutput(console, "partitions")) {
            if (topics.isEmpty()) {
                try (GroupCatalog groups = GroupCatalog.open(console, options)) {
                    groups.committed(group, committed -> {
                        reset(client, List.copyOf(committed.keySet()), committed, timeMs);
                        progress.add(committed.size());
                    });
                }
                return client.exitCode();
            }
            List<TopicPartition> partitions = selectedPartitions();
            partitions.sort(GroupPartitionTable.ORDER);
            for (int from = 0; from < partitions.size(); from += GroupPartitionTable.CHUNK_SIZE) {
                int to = Math.min(partitions.size(), from + GroupPartitionTable.CHUNK_SIZE);
                List<TopicPartition> some = partitions.subList(from, to);
                reset(client, some, client.committed(group, some), timeMs);
                progress.add(to - from);
            }
            return client.exitCode();
        }
    }

    private void reset(
            GroupsClient client,
            List<TopicPartition> partitions,
            Map<TopicPartition, Long> committed,
            Optional<Long> timeMs) {
        Map<TopicPartition, Long> begin = client.offsets(partitions, OffsetLookup.EARLIEST);
        Map<TopicPartition, Long> end = client.offsets(partitions, OffsetLookup.LATEST);
        Map<TopicPartition, Long> timed = timeMs.isEmpty() ? Map.of() : client.offsets(partitions, timeMs.get());
        Map<TopicPartition, Long> inViews = shiftInViews(client, committed, end);
        Map<TopicPartition, OffsetAndMetadata> plan = new HashMap<>();
        for (TopicPartition tp : partitions) {
            if (begin.containsKey(tp) && end.containsKey(tp)) {
                long wanted = inViews.containsKey(tp)
                        ? inViews.get(tp)
                        : wanted(begin.get(tp), end.get(tp), committed.get(tp), timed.get(tp));
                plan.put(tp, new OffsetAndMetadata(Math.max(begin.get(tp), Math.min(end.get(tp), wanted))));
            }
        }
        if (!dryRun && !plan.isEmpty()) {
            client.commit(group, plan);
        }
        for (TopicPartition tp : partitions) {
            if (plan.containsKey(tp)) {
                print(tp, committed.get(tp), plan.get(tp).offset());
            }
        }
    }

    /** Resolves {@code --shift} or {@code --to -N} for the partitions of views, whose offsets have gaps. */
    private Map<TopicPartition, Long> shiftInViews(
            GroupsClient client, Map<TopicPartition, Long> committed, Map<TopicPartition, Long> end) {
        if (target.shift.isPresent()) {
            Map<TopicPartition, Long> from = new HashMap<>(end);
            from.replaceAll(committed::getOrDefault);
            return client.shiftInViews(from, target.shift.get());
        }
        return target.offset
                .filter(to -> to.kind() == StartOffset.Kind.FROM_END)
                .map(to -> client.shiftInViews(end, -to.value()))
                .orElse(Map.of());
    }

    private long wanted(long begin, long end, Long committed, Long timed) {
        if (target.shift.isPresent()) {
            return Math.addExact(committed == null ? end : committed, target.shift.get());
        }
        if (target.time.isPresent()) {
            return timed == null || timed < 0 ? end : timed;
        }
        StartOffset to = target.offset.orElseThrow();
        return to.kind() == StartOffset.Kind.ABSOLUTE ? to.value() : to.in(begin, end);
    }

    /** Returns the partitions that {@code --topic} selects, without duplicates. */
    private List<TopicPartition> selectedPartitions() {
        PartitionSet.Builder named = PartitionSet.builder();
        List<String> whole = new ArrayList<>();
        for (String text : topics) {
            int colon = text.indexOf(':');
            if (colon < 0) {
                whole.add(text);
                continue;
            }
            for (String number : text.substring(colon + 1).split(",", -1)) {
                named.add(text.substring(0, colon), Uuid.ZERO_UUID, partition(text, number));
            }
        }
        if (!whole.isEmpty()) {
            try (TopicCatalog catalog = TopicCatalog.open(options)) {
                whole.forEach(topic -> named.add(topic, Uuid.ZERO_UUID, 0, catalog.partitionCount(topic)));
            }
        }
        List<TopicPartition> all = new ArrayList<>();
        named.build().forEachRange((topic, from, to) -> {
            for (int partition = from; partition < to; partition++) {
                all.add(new TopicPartition(topic.name(), partition));
            }
        });
        return all;
    }

    private static int partition(String text, String number) {
        try {
            return Integer.parseUnsignedInt(number);
        } catch (NumberFormatException e) {
            throw CliException.usage("--topic must be TOPIC or TOPIC:N,N..., not " + text);
        }
    }

    private static long milliseconds(String time) {
        try {
            return Instant.parse(time).toEpochMilli();
        } catch (DateTimeParseException e) {
            throw CliException.usage("--to-time must be a time such as 2026-01-31T10:00:00Z, not " + time);
        }
    }

    private void print(TopicPartition tp, Long before, long now) {
        if (options.json()) {
            Map<String, Object> line = new LinkedHashMap<>();
            line.put("group", group);
            line.put("topic", tp.topic());
            line.put("partition", tp.partition());
            line.put("before", before);
            line.put("offset", now);
            line.put("outcome", dryRun ? "planned" : "reset");
            console.line(Json.of(line));
            return;
        }
        console.line((dryRun ? "would reset " : "reset ") + tp.topic() + " partition=" + tp.partition() + " from="
                + (before == null ? "-" : before) + " to=" + now);
    }
}
