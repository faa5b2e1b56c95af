package io.braid.cli.groups;

import io.braid.cli.connection.ClientOptions;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Console;
import io.braid.cli.console.ExitCode;
import io.braid.cli.console.OutputClosedException;
import io.braid.cli.console.Progress;
import io.braid.protocol.json.Json;
import io.braid.protocol.page.GroupMember;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Describes groups: state, members, and the committed offset, log end offset and lag of each partition. */
@Command(
        name = "describe",
        description = "Show the state, members, committed offsets and lag of groups.",
        sortOptions = false)
final class GroupsDescribeCommand implements Callable<Integer> {

    @Parameters(paramLabel = "GROUP", arity = "0..*", description = "The group ids. Default: all groups.")
    private List<String> names = new ArrayList<>();

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "All groups whose ids start with this prefix.")
    private String prefix = "";

    @Mixin
    private ClientOptions options = new ClientOptions();

    private final Console console;
    private boolean failed;

    GroupsDescribeCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() {
        if (!names.isEmpty() && !prefix.isEmpty()) {
            throw CliException.usage("specify group ids or --prefix, not both");
        }
        try (GroupCatalog groups = GroupCatalog.open(console, options);
                Progress progress = Progress.ofOutput(console, "partitions")) {
            GroupCatalog.Visitor printer = options.json() ? new JsonPrinter(progress) : new TextPrinter(progress);
            if (names.isEmpty()) {
                groups.list(prefix, Set.of(), Set.of(), group -> describe(groups, group.id(), printer));
            } else {
                new TreeSet<>(names).forEach(group -> describe(groups, group, printer));
            }
            return failed || groups.failed() ? ExitCode.FAILED : ExitCode.DONE;
        }
    }

    private void describe(GroupCatalog groups, String group, GroupCatalog.Visitor printer) {
        try {
            groups.describe(group, printer);
        } catch (OutputClosedException e) {
            throw e;
        } catch (RuntimeException e) {
            failed = true;
            console.error(GroupsClient.failure("group " + group, e));
        }
    }

    private static Optional<Long> lagOf(GroupCatalog.Summary group) {
        return GroupCatalog.isShare(group.type()) ? Optional.empty() : Optional.of(group.lag());
    }

    private static String text(Optional<?> value) {
        return value.map(Object::toString).filter(text -> !text.isEmpty()).orElse("-");
    }

    /** Streams its output, because a group can have very many partitions and members. */
    private final class TextPrinter implements GroupCatalog.Visitor {
        private final Progress progress;
        private boolean share;

        TextPrinter(Progress progress) {
            this.progress = progress;
        }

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
        public void onPartition(GroupCatalog.Partition partition) {
            console.line("  topic=" + partition.name().topic() + " partition="
                    + partition.name().partition() + " committed=" + text(partition.committed()) + " end="
                    + text(partition.end()) + " lag=" + text(partition.lag()) + " member="
                    + partition
                            .member()
                            .map(one -> one.id() + " client=" + one.client() + " host=" + one.host())
                            .orElse("-"));
            progress.add(1);
        }

        @Override
        public void onEnd() {}
    }

    /** Prints one JSON object per group, on one line. */
    private final class JsonPrinter implements GroupCatalog.Visitor {
        private final Progress progress;
        private boolean first;
        private boolean inPartitions;

        JsonPrinter(Progress progress) {
            this.progress = progress;
        }

        @Override
        public void onGroup(GroupCatalog.Summary group) {
            Map<String, Object> line = new LinkedHashMap<>();
            line.put("group", group.id());
            line.put("type", group.type());
            line.put("state", group.state());
            line.put("assignor", group.assignor());
            line.put("coordinator", group.coordinator());
            line.put("lag", lagOf(group).orElse(null));
            String object = Json.of(line);
            console.text(object.substring(0, object.length() - 1) + ",\"members\":[");
            first = true;
            inPartitions = false;
        }

        @Override
        public void onMember(GroupMember member, OptionalInt partitions) {
            Map<String, Object> one = new LinkedHashMap<>();
            one.put("member", member.id());
            one.put("instance", member.instance().isEmpty() ? null : member.instance());
            one.put("client", member.client());
            one.put("host", member.host());
            one.put("partitions", partitions.isPresent() ? partitions.getAsInt() : null);
            next(one);
        }

        @Override
        public void onPartition(GroupCatalog.Partition partition) {
            beginPartitions();
            Map<String, Object> one = new LinkedHashMap<>();
            one.put("topic", partition.name().topic());
            one.put("partition", partition.name().partition());
            one.put("committed", partition.committed().orElse(null));
            one.put("end", partition.end().orElse(null));
            one.put("lag", partition.lag().orElse(null));
            one.put("member", partition.member().map(GroupMember::id).orElse(null));
            next(one);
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
