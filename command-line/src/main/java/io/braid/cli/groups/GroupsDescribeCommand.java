package io.braid.cli.groups;

import io.braid.broker.operations.GroupPartition;
import io.braid.cli.connection.ClientCommand;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Failure;
import io.braid.cli.console.OutputClosedException;
import io.braid.cli.console.Progress;
import io.braid.protocol.json.Fields;
import io.braid.protocol.json.Json;
import io.braid.protocol.page.GroupMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Describes groups: state, members, and the committed offset, log end offset and lag of each partition. */
@Command(name = "describe", description = "Show the state, members, committed offsets and lag of groups.")
final class GroupsDescribeCommand extends ClientCommand {

    @Parameters(paramLabel = "GROUP", arity = "0..*", description = "The group ids. Default: all groups.")
    private List<String> names = new ArrayList<>();

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "All groups whose ids start with this prefix.")
    private String prefix = "";

    private Progress progress;

    @Override
    protected void run() {
        if (!names.isEmpty() && !prefix.isEmpty()) {
            throw CliException.usage("specify group ids or --prefix, not both");
        }
        try (GroupCatalog groups = GroupCatalog.open(options, this::fail);
                Progress counter = Progress.ofOutput(console, "partitions")) {
            progress = counter;
            GroupCatalog.Visitor printer = json() ? new JsonPrinter() : new TextPrinter();
            if (names.isEmpty()) {
                groups.list(prefix, Set.of(), Set.of(), group -> describe(groups, group.id(), printer));
            } else {
                new TreeSet<>(names).forEach(group -> describe(groups, group, printer));
            }
        }
    }

    private void describe(GroupCatalog groups, String group, GroupCatalog.Visitor printer) {
        try {
            if (!groups.describe(group, printer)) {
                fail("the lag of group " + group + " omits partitions whose leader did not respond; run braid health");
            }
        } catch (OutputClosedException e) {
            throw e;
        } catch (RuntimeException e) {
            fail(Failure.ofGroup(group, e));
        }
        table.end();
    }

    private static Optional<Long> lagOf(GroupCatalog.Summary group) {
        return GroupCatalog.isShare(group.type()) ? Optional.empty() : Optional.of(group.lag());
    }

    private static Fields fields(GroupPartition partition) {
        return Fields.of("topic", partition.name().topic())
                .with("partition", partition.name().partition())
                .with("committed", partition.committed().orElse(null))
                .with("end", partition.end().orElse(null))
                .with("lag", partition.lag().orElse(null))
                .with("member", partition.member().map(GroupMember::id).orElse(null));
    }

    private static String text(Optional<?> value) {
        return value.map(Object::toString).filter(text -> !text.isEmpty()).orElse("-");
    }

    /** Streams its output, because a group can have very many partitions and members. */
    private final class TextPrinter implements GroupCatalog.Visitor {
        private boolean share;

        @Override
        public void onGroup(GroupCatalog.Summary group) {
            console.line("group=" + group.id() + " type=" + group.type() + " state=" + group.state() + " assignor="
                    + text(Optional.of(group.assignor())) + " coordinator=" + group.coordinator() + " members="
                    + group.members() + " lag=" + text(lagOf(group)));
            share = GroupCatalog.isShare(group.type());
            if (share) {
                console.line("  'braid queues describe' shows the backlog of this share group");
            }
        }

        @Override
        public void onMember(GroupMember member, OptionalInt partitions) {
            if (share) {
                console.line("  member=" + member.id() + " client=" + member.client() + " host=" + member.host());
            }
        }

        @Override
        public void onPartition(GroupPartition partition) {
            Fields row = fields(partition);
            partition.member().ifPresent(one -> row.with("client", one.client()).with("host", one.host()));
            printRow(row, "  " + Fields.text(row));
            progress.add(1);
        }
    }

    /** Prints one JSON object per group, on one line. */
    private final class JsonPrinter implements GroupCatalog.Visitor {
        private boolean first;
        private boolean inPartitions;

        @Override
        public void onGroup(GroupCatalog.Summary group) {
            Fields line = Fields.of("group", group.id())
                    .with("type", group.type())
                    .with("state", group.state())
                    .with("assignor", group.assignor())
                    .with("coordinator", group.coordinator())
                    .with("lag", lagOf(group).orElse(null));
            String object = Json.of(line);
            console.text(object.substring(0, object.length() - 1) + ",\"members\":[");
            first = true;
            inPartitions = false;
        }

        @Override
        public void onMember(GroupMember member, OptionalInt partitions) {
            next(Fields.of("member", member.id())
                    .with("instance", member.instance().isEmpty() ? null : member.instance())
                    .with("client", member.client())
                    .with("host", member.host())
                    .with("partitions", partitions.isPresent() ? partitions.getAsInt() : null));
        }

        @Override
        public void onPartition(GroupPartition partition) {
            beginPartitions();
            next(fields(partition));
            progress.add(1);
        }

        private void next(Map<String, Object> element) {
            console.text((first ? "" : ",") + Json.of(element));
            first = false;
        }

        private void beginPartitions() {
            if (!inPartitions) {
                console.text("],\"partitions\":[");
                inPartitions = true;
                first = true;
            }
        }

        @Override
        public void onEnd() {
            beginPartitions();
            console.line("]}");
        }
    }
}
