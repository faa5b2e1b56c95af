package io.braid.cli.groups;

import io.braid.cli.connection.ClientOptions;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Console;
import io.braid.cli.console.ExitCode;
import io.braid.cli.console.Progress;
import io.braid.protocol.json.Json;
import io.braid.protocol.page.GroupsPageResponse.Group;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "list", description = "List groups with their type and state.", sortOptions = false)
final class GroupsListCommand implements Callable<Integer> {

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
            description = "Only groups of these comma-separated types: classic or consumer.")
    private Set<String> types = new LinkedHashSet<>();

    @Mixin
    private ClientOptions options = new ClientOptions();

    private final Console console;

    GroupsListCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() {
        check();
        try (GroupCatalog groups = GroupCatalog.open(console, options);
                Progress progress = Progress.ofOutput(console, "groups")) {
            groups.list(prefix, states, types, group -> {
                print(group);
                progress.add(1);
            });
            return ExitCode.DONE;
        }
    }

    private void check() {
        for (String name : states) {
            if (GroupState.parse(name) == GroupState.UNKNOWN) {
                throw CliException.usage("--state " + name + " is not a valid group state");
            }
        }
        for (String name : types) {
            if (GroupType.parse(name) == GroupType.UNKNOWN) {
                throw CliException.usage("--type " + name + " is not a valid group type");
            }
        }
    }

    private void print(Group group) {
        if (!options.json()) {
            console.line(group.id() + " type=" + group.type() + " state=" + group.state());
            return;
        }
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("group", group.id());
        line.put("type", group.type());
        line.put("state", group.state());
        line.put("protocol", group.protocol());
        console.line(Json.of(line));
    }
}
