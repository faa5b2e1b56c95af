package io.braid.cli.queues;

import io.braid.cli.connection.Chunks;
import io.braid.cli.connection.ClientCommand;
import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.console.Confirmation;
import io.braid.cli.console.DryRun;
import io.braid.cli.console.Failure;
import io.braid.cli.groups.GroupCatalog;
import io.braid.cli.groups.GroupsClient;
import io.braid.protocol.json.Fields;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "delete",
        description = {
            "Delete share groups that have no members, including their queues.",
            "The records and the groups' settings remain."
        })
final class QueuesDeleteCommand extends ClientCommand {
    @Parameters(paramLabel = "GROUP", arity = "1..*", description = "The group ids.")
    private Set<String> groups = new LinkedHashSet<>();

    @Option(
            names = "--topic",
            paramLabel = "TOPIC",
            description = "Keep the groups, and delete only their queues in this topic.")
    private Optional<String> topic = Optional.empty();

    @Option(names = "--if-exists", description = "Do not fail if a group does not exist.")
    private boolean ifExists;

    @Mixin
    private DryRun dryRun = new DryRun();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Override
    protected void run() {
        Admin admin = connect(GroupsClient.LONG_TIMEOUTS);
        if (!dryRun.isSet()) {
            confirmation.require(
                    console,
                    "deletes the queues of " + String.join(", ", groups)
                            + topic.map(name -> " in " + name).orElse("")
                            + ", so workers will replay or skip records according to share.auto.offset.reset");
        }
        try (GroupCatalog catalog = GroupCatalog.open(options, this::fail)) {
            for (List<String> some : Chunks.of(List.copyOf(groups), Chunks.NAMES)) {
                List<String> checked = some.stream()
                        .filter(group -> succeeds(group, () -> check(catalog, group)))
                        .toList();
                Function<String, KafkaFuture<Void>> results = delete(admin, checked);
                for (String group : checked) {
                    if (succeeds(group, () -> KafkaFutures.await(results.apply(group)))) {
                        printChange(dryRun, "delete", "deleted", fields(group), subject(group));
                    }
                }
            }
        }
    }

    private boolean succeeds(String group, Runnable step) {
        try {
            step.run();
            return true;
        } catch (ApiException e) {
            if (ifExists && e instanceof GroupIdNotFoundException) {
                printOutcome("missing", fields(group), subject(group));
            } else {
                fail(Failure.ofGroup(group, e));
            }
            return false;
        }
    }

    private Fields fields(String group) {
        return Fields.of("group", group).with("topic", topic.orElse(null));
    }

    private String subject(String group) {
        return group + topic.map(name -> " topic=" + name).orElse("");
    }

    /** Checks the type here, because DeleteGroups deletes a group of any type. */
    private void check(GroupCatalog catalog, String group) {
        try {
            GroupCatalog.Membership found = catalog.membership(group);
            found.checkType(group, true, "delete");
            found.checkEmpty();
        } catch (GroupIdNotFoundException e) {
            if (dryRun.isSet()) { // otherwise the broker decides, because queues can exist without their group
                throw e;
            }
        }
    }

    private Function<String, KafkaFuture<Void>> delete(Admin admin, List<String> checked) {
        if (dryRun.isSet()) {
            return group -> KafkaFuture.completedFuture(null);
        }
        return topic.isPresent()
                ? group -> admin.deleteShareGroupOffsets(group, Set.of(topic.get()))
                        .all()
                : admin.deleteShareGroups(checked).deletedGroups()::get;
    }
}
