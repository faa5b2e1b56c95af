package io.braid.cli.groups;

import io.braid.cli.connection.ClientCommand;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Failure;
import io.braid.cli.console.Progress;
import io.braid.cli.offsets.OffsetLookup;
import io.braid.cli.offsets.StartOffset;
import io.braid.cli.topics.PartitionSelection;
import io.braid.cli.units.TimeArgument;
import io.braid.protocol.json.Fields;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.protocol.Errors;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Moves the offsets of a group that has no members. Subclasses read and write the offsets of one type of group. */
public abstract class ResetCommand extends ClientCommand {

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
    }

    @Parameters(paramLabel = "GROUP", description = "The group id.")
    private String group = "";

    @ArgGroup(exclusive = true, multiplicity = "1")
    private Target target = new Target();

    @Option(
            names = "--topic",
            paramLabel = "TOPIC[:N,N...]",
            description = "A topic to reset, optionally with a list of partitions. Default: all partitions for which"
                    + " the group has an offset.")
    private List<String> topics = new ArrayList<>();

    @Option(names = "--dry-run", description = "Print the new offsets without committing them.")
    private boolean dryRun;

    @Override
    protected void run() {
        PartitionSelection selection = new PartitionSelection(topics);
        try (GroupsClient client = new GroupsClient(options, this::fail);
                Progress progress = Progress.ofOutput(console, "partitions")) {
            checkGroup();
            if (topics.isEmpty()) {
                allOffsets(client, group, committed -> {
                    reset(client, List.copyOf(committed.keySet()), committed, target.time);
                    progress.add(committed.size());
                });
            }
            for (List<TopicPartition> some : selection.chunks(options)) {
                reset(client, some, offsets(client, group, some), target.time);
                progress.add(some.size());
            }
        } catch (GroupIdNotFoundException e) {
            throw CliException.failed("group " + group + " does not exist; pass --topic to create it with offsets", e);
        } catch (UnknownMemberIdException | GroupNotEmptyException | GroupAuthorizationException e) {
            throw CliException.failed(Failure.ofGroup(group, e), e);
        }
    }

    /** Returns whether the command is for share groups, or for all other types. */
    protected abstract boolean forShareGroups();

    /** Passes all of the group's offsets to {@code some}, in chunks. */
    protected abstract void allOffsets(GroupsClient client, String id, Consumer<Map<TopicPartition, Long>> some);

    /** Returns the group's offsets in the given partitions, omitting partitions without one. */
    protected abstract Map<TopicPartition, Long> offsets(
            GroupsClient client, String id, List<TopicPartition> partitions);

    protected abstract void store(GroupsClient client, String id, Map<TopicPartition, Long> offsets);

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

    private void reset(
            GroupsClient client,
            List<TopicPartition> partitions,
            Map<TopicPartition, Long> committed,
            Optional<Long> timeMs) {
        Map<TopicPartition, Long> begin = client.offsets(partitions, OffsetLookup.EARLIEST);
        Map<TopicPartition, Long> end = client.offsets(partitions, OffsetLookup.LATEST);
        Map<TopicPartition, Long> timed = timeMs.isEmpty() ? Map.of() : client.offsets(partitions, timeMs.get());
        Map<TopicPartition, Long> inViews = shiftInViews(client, committed, end);
        Map<TopicPartition, Long> plan = new HashMap<>();
        for (TopicPartition tp : partitions) {
            if (begin.containsKey(tp) && end.containsKey(tp)) {
                long wanted = inViews.containsKey(tp)
                        ? inViews.get(tp)
                        : wanted(begin.get(tp), end.get(tp), committed.get(tp), timed.get(tp));
                plan.put(tp, Math.max(begin.get(tp), Math.min(end.get(tp), wanted)));
            }
        }
        if (!dryRun && !plan.isEmpty()) {
            store(client, group, plan);
        }
        for (TopicPartition tp : partitions) {
            if (plan.containsKey(tp)) {
                print(tp, committed.get(tp), plan.get(tp));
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
