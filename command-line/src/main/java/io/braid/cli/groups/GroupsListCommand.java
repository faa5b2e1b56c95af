package io.braid.cli.groups;

import io.braid.cli.connection.ClientCommand;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Progress;
import io.braid.protocol.json.Fields;
import io.braid.protocol.page.GroupsPageResponse.Group;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "list", description = "List groups with their type, state and total lag.")
final class GroupsListCommand extends ClientCommand {

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Only groups whose ids start with this prefix.")
    private String prefix = "";

    @Option(
            names = "--state",
            paramLabel = "STATE",
            split = ",",
            description = "Only groups in these comma-separated states, such as Stable or Empty.")
    private Set<String> states = new LinkedHashSet<>();

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            split = ",",
            description = "Only groups of these comma-separated types: classic, consumer, share or streams.")
    private Set<String> types = new LinkedHashSet<>();

    @Option(names = "--no-lag", description = "Omit the lag, which takes requests for each group.")
    private boolean noLag;

    @Override
    protected void run() {
        check("state", states, GroupState::parse, GroupState.UNKNOWN);
        check("type", types, GroupType::parse, GroupType.UNKNOWN);
        try (GroupCatalog groups = GroupCatalog.open(options, this::fail);
                GroupLags lags = noLag ? null : new GroupLags(console, options, this::print);
                Progress progress = Progress.ofOutput(console, "groups")) {
            try {
                groups.list(prefix, states, types, group -> {
                    if (lags == null) {
                        print(group, Optional.empty());
                    } else {
                        lags.add(group);
                    }
                    progress.add(1);
                });
            } finally { // an incomplete list fails after its last group
                if (lags != null) {
                    lags.flush();
                }
            }
        }
    }

    /** Rejects a name that Kafka parses as UNKNOWN. */
    private static <E extends Enum<E>> void check(
            String kind, Set<String> names, Function<String, E> parser, E unknown) {
        for (String name : names) {
            if (parser.apply(name) == unknown) {
                String valid = EnumSet.complementOf(EnumSet.of(unknown)).stream()
                        .map(Object::toString)
                        .collect(Collectors.joining(", "));
                throw CliException.usage(
                        "--" + kind + " " + name + " is not a valid group " + kind + "; use one of " + valid);
            }
        }
    }

    private void print(Group group, Optional<Long> lag) {
        Map<String, Object> fields = Fields.of("group", group.id())
                .with("type", group.type())
                .with("state", group.state())
                .with("protocol", group.protocol());
        String text = group.id() + " type=" + group.type() + " state=" + group.state();
        if (!noLag) {
            fields.put("lag", lag.orElse(null));
            text += " lag=" + lag.map(String::valueOf).orElse("-");
        }
        printRow(fields, text);
    }
}
