package io.braid.cli.groups;

import io.braid.broker.operations.Estimate;
import io.braid.broker.operations.ResetTally;
import io.braid.cli.connection.Chunks;
import io.braid.cli.connection.ClientCommand;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Confirmation;
import io.braid.cli.console.Failure;
import io.braid.cli.console.Progress;
import io.braid.cli.offsets.OffsetLookup;
import io.braid.cli.offsets.StartOffset;
import io.braid.cli.topics.PartitionSelection;
import io.braid.cli.units.TimeArgument;
import io.braid.protocol.json.Fields;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.protocol.Errors;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Moves the offsets of a group that has no members. Subclasses read and write the offsets of one type of group. */
public abstract class ResetCommand extends ClientCommand {

    /** The mutually exclusive reset targets. */
    static final class Target {
        @Option(
                names = "--to",
                paramLabel = "OFFSET",
                description = "Reset to an offset, -N for N records before the end, earliest or latest.")
        private Optional<StartOffset> offset = Optional.empty();

        @Option(
                names = "--to-time",
                paramLabel = "TIME",
                converter = TimeArgument.class,
                description =
                        "Reset to the first record at or after a time, such as 2026-01-31T10:00:00Z or 2h for two hours"
                                + " ago, or to the end if there is no such record.")
        private Optional<Long> time = Optional.empty();

        @Option(
                names = "--shift",
                paramLabel = "N",
                description = "Shift offsets by N records; negative values rewind.")
        private Optional<Long> shift = Optional.empty();

        @Option(
                names = {"--from-file", "--to-file"},
                paramLabel = "FILE",
                description =
                        "Reset to the offsets in a file: rows of [GROUP,]TOPIC,PARTITION,OFFSET as Kafka exports them,"
                                + " or the output of 'groups describe --json'.")
        private Optional<Path> file = Optional.empty();

        @Option(
                names = {"--from-group", "--to-group"},
                paramLabel = "SOURCE",
                description = "Reset to the committed offsets of another consumer group, which may have members.")
        private Optional<String> source = Optional.empty();

        boolean isCopy() {
            return file.isPresent() || source.isPresent();
        }
    }

    @Parameters(paramLabel = "GROUP", description = "The group id.")
    protected String group = "";

    @ArgGroup(exclusive = true, multiplicity = "1")
    private Target target = new Target();

    @Option(
            names = "--topic",
            paramLabel = "TOPIC[:N,N...]",
            description = "A topic to reset, optionally with a list of partitions. Default: all partitions for which"
                    + " the group, the file or the source group has an offset.")
    private List<String> topics = new ArrayList<>();

    @Option(names = "--dry-run", description = "Print the new offsets without committing them.")
    private boolean dryRun;

    @Mixin
    private Confirmation confirmation = new Confirmation();

    protected GroupsClient client;
    private PartitionSelection selection;
    private Optional<OffsetFile> file = Optional.empty();

    /** Some partitions to reset, with the group's offsets in them, and the offsets from a file or source group. */
    private record Chunk(
            List<TopicPartition> partitions, Map<TopicPartition, Long> committed, Map<TopicPartition, Long> copied) {}

    @Override
    protected void run() {
        selection = new PartitionSelection(topics);
        file = target.file.map(path -> OffsetFile.read(path, group));
        try (GroupsClient opened = new GroupsClient(options, this::fail);
                Progress progress = Progress.ofOutput(console, "partitions")) {
            client = opened;
            checkGroup();
            if (target.isCopy()) {
                checkCopy();
            }
            if (!dryRun) {
                confirmation.requireIfDestructive(console, () -> estimate());
            }
            forEachChunk(chunk -> {
                reset(chunk);
                progress.add(chunk.partitions().size());
            });
        } catch (GroupIdNotFoundException e) {
            throw CliException.failed("group " + group + " does not exist; pass --topic to create it with offsets", e);
        } catch (UnknownMemberIdException | GroupNotEmptyException | GroupAuthorizationException e) {
            throw CliException.failed(Failure.ofGroup(group, e), e);
        }
    }

    /** Returns whether the command is for share groups, or for all other types. */
    protected abstract boolean forShareGroups();

    /** Passes all of the group's offsets to {@code some}, in chunks. */
    protected abstract void allOffsets(Consumer<Map<TopicPartition, Long>> some);

    /** Returns the group's offsets in the given partitions, omitting partitions without one. */
    protected abstract Map<TopicPartition, Long> offsets(List<TopicPartition> partitions);

    protected abstract void store(Map<TopicPartition, Long> offsets);

    /** Rejects a group of the wrong type. In a dry run, also warns of members. */
    private void checkGroup() {
        try (GroupCatalog groups = GroupCatalog.open(options, this::fail)) {
            GroupCatalog.Membership found = groups.membership(group);
            found.checkType(group, forShareGroups(), "reset");
            if (dryRun && found.members() > 0) {
                console.error(Failure.ofGroup(group, Errors.NON_EMPTY_GROUP.exception()));
            }
        } catch (GroupIdNotFoundException e) {
            // A reset creates the group.
        }
    }

    /** Rejects a copy that would apply only in part, before it commits any offset. */
    private void checkCopy() {
        Set<String> missing = new TreeSet<>(selection.topics());
        boolean[] found = {false};
        forEachCopied(copied -> {
            found[0] = true;
            copied.keySet().forEach(partition -> missing.remove(partition.topic()));
            client.offsets(copied.keySet(), OffsetLookup.LATEST); // reports each unavailable partition
        });
        if (!found[0] || !missing.isEmpty()) {
            throw CliException.failed(
                    target.file.map(Path::toString).orElseGet(() -> "group " + target.source.orElseThrow())
                            + " has no offsets" + (missing.isEmpty() ? "" : " for " + String.join(", ", missing))
                            + "; nothing was changed");
        }
        if (hasFailed()) {
            throw CliException.failed("nothing was changed; select the available partitions with --topic");
        }
    }

    private void forEachCopied(Consumer<Map<TopicPartition, Long>> each) {
        Consumer<Map<TopicPartition, Long>> select = offsets -> {
            Map<TopicPartition, Long> selected = new LinkedHashMap<>(offsets);
            selected.keySet().removeIf(partition -> !topics.isEmpty() && !selection.contains(partition));
            if (!selected.isEmpty()) {
                each.accept(selected);
            }
        };
        file.ifPresent(offsets -> offsets.forEachChunk(select));
        target.source.ifPresent(source -> {
            try (GroupCatalog groups = GroupCatalog.open(options, this::fail)) {
                checkSource(groups, source);
                groups.committed(source, select);
            }
        });
    }

    private static void checkSource(GroupCatalog groups, String source) {
        try {
            if (GroupCatalog.isShare(groups.membership(source).type())) {
                throw CliException.failed(
                        "group " + source + " is a share group, which has no committed offsets to copy");
            }
        } catch (GroupIdNotFoundException | GroupAuthorizationException e) {
            throw CliException.failed(Failure.ofGroup(source, e), e);
        }
    }

    private void forEachChunk(Consumer<Chunk> each) {
        if (target.isCopy()) {
            forEachCopied(copied -> {
                List<TopicPartition> some = List.copyOf(copied.keySet());
                each.accept(new Chunk(some, offsets(some), copied));
            });
        } else if (topics.isEmpty()) {
            allOffsets(committed -> each.accept(new Chunk(List.copyOf(committed.keySet()), committed, Map.of())));
        } else {
            for (List<List<TopicPartition>> group : Chunks.grouped(selection.chunks(options))) {
                List<TopicPartition> some = Chunks.joined(group);
                each.accept(new Chunk(some, offsets(some), Map.of()));
            }
        }
    }

    /** Counts only the partitions in which the group already has an offset. */
    private Estimate estimate() {
        ResetTally tally = new ResetTally();
        Set<String> caveats = new TreeSet<>();
        forEachChunk(chunk -> {
            Map<TopicPartition, Long> committed = chunk.committed();
            Map<TopicPartition, Long> plan = plan(List.copyOf(committed.keySet()), chunk);
            Map<TopicPartition, Long> starts = client.offsets(plan.keySet(), OffsetLookup.EARLIEST);
            plan.forEach((partition, offset) ->
                    tally.add(starts.getOrDefault(partition, 0L), committed.get(partition), offset));
            if (!client.shiftInViews(plan, 0).isEmpty()) {
                caveats.add(ResetTally.VIEW_CAVEAT);
            }
            if (forShareGroups() && !plan.isEmpty()) {
                caveats.add("the queues also forget later acknowledgments, retries and dead letters");
            }
        });
        Estimate estimate = tally.estimate();
        return caveats.isEmpty() ? estimate : estimate.withCaveat(String.join("; ", caveats));
    }

    private Map<TopicPartition, Long> plan(List<TopicPartition> partitions, Chunk chunk) {
        Map<TopicPartition, Long> committed = chunk.committed();
        Map<TopicPartition, Long> begin = client.offsets(partitions, OffsetLookup.EARLIEST);
        Map<TopicPartition, Long> end = client.offsets(partitions, OffsetLookup.LATEST);
        Map<TopicPartition, Long> timed =
                target.time.map(ms -> client.offsets(partitions, ms)).orElse(Map.of());
        Map<TopicPartition, Long> resolved = target.isCopy() ? chunk.copied() : shiftInViews(committed, end);
        Map<TopicPartition, Long> plan = new HashMap<>();
        for (TopicPartition tp : partitions) {
            if (begin.containsKey(tp) && end.containsKey(tp)) {
                long wanted = resolved.containsKey(tp)
                        ? resolved.get(tp)
                        : wanted(begin.get(tp), end.get(tp), committed.get(tp), timed.get(tp));
                plan.put(tp, Math.max(begin.get(tp), Math.min(end.get(tp), wanted)));
            }
        }
        return plan;
    }

    private void reset(Chunk chunk) {
        Map<TopicPartition, Long> plan = plan(chunk.partitions(), chunk);
        if (!dryRun && !plan.isEmpty()) {
            store(plan);
        }
        for (TopicPartition tp : chunk.partitions()) {
            if (plan.containsKey(tp)) {
                print(tp, chunk.committed().get(tp), plan.get(tp));
                if (target.isCopy() && !plan.get(tp).equals(chunk.copied().get(tp))) {
                    console.error(tp + ": offset " + chunk.copied().get(tp)
                            + " is out of range; the nearest valid offset is " + plan.get(tp));
                }
            }
        }
    }

    /** Resolves {@code --shift} or {@code --to -N} for the partitions of views, whose offsets have gaps. */
    private Map<TopicPartition, Long> shiftInViews(Map<TopicPartition, Long> committed, Map<TopicPartition, Long> end) {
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

    private void print(TopicPartition tp, Long before, long now) {
        print(
                Fields.of("group", group)
                        .with("topic", tp.topic())
                        .with("partition", tp.partition())
                        .with("before", before)
                        .with("offset", now)
                        .with("outcome", dryRun ? "planned" : "reset"),
                (dryRun ? "would reset " : "reset ") + tp.topic() + " partition=" + tp.partition() + " from="
                        + (before == null ? "-" : before) + " to=" + now);
    }
}
