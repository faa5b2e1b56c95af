package io.braid.cli.groups;

import io.braid.cli.connection.Chunks;
import io.braid.cli.connection.ClientCommand;
import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.console.Confirmation;
import io.braid.cli.console.DryRun;
import io.braid.cli.console.Failure;
import io.braid.protocol.json.Fields;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "delete", description = "Delete groups that have no members, including their committed offsets.")
final class GroupsDeleteCommand extends ClientCommand {

    @Parameters(paramLabel = "GROUP", arity = "1..*", description = "The group ids.")
    private List<String> names = new ArrayList<>();

    @Option(names = "--if-exists", description = "Do not fail if a group does not exist.")
    private boolean ifExists;

    @Mixin
    private DryRun dryRun = new DryRun();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Override
    protected void run() {
        Set<String> groups = new LinkedHashSet<>(names);
        if (dryRun.isSet()) {
            try (GroupCatalog catalog = GroupCatalog.open(options, this::fail)) {
                groups.forEach(
                        group -> report(group, () -> catalog.membership(group).checkEmpty()));
            }
            return;
        }
        confirmation.require(
                console,
                "deletes the offsets of " + String.join(", ", groups)
                        + ", so consumers will replay or skip records according to auto.offset.reset");
        Admin admin = connect(GroupsClient.LONG_TIMEOUTS);
        for (List<String> some : Chunks.of(List.copyOf(groups), Chunks.NAMES)) {
            var deleted = admin.deleteConsumerGroups(some).deletedGroups();
            some.forEach(group -> report(group, () -> KafkaFutures.await(deleted.get(group))));
        }
    }

    private void report(String group, Runnable deletion) {
        try {
            deletion.run();
            printChange(dryRun, "delete", "deleted", Fields.of("group", group), group);
        } catch (ApiException e) {
            if (ifExists && e instanceof GroupIdNotFoundException) {
                printOutcome("missing", Fields.of("group", group), group);
            } else {
                fail(Failure.ofGroup(group, e));
            }
        }
    }
}
