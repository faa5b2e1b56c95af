package io.braid.cli.groups;

import io.braid.cli.connection.ClientOptions;
import io.braid.cli.console.Console;
import io.braid.cli.console.DryRun;
import io.braid.cli.console.ExitCode;
import io.braid.cli.console.Failure;
import io.braid.cli.console.Fields;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.protocol.Errors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "delete",
        description = "Delete groups that have no members, including their committed offsets.",
        sortOptions = false)
final class GroupsDeleteCommand implements Callable<Integer> {

    @Parameters(paramLabel = "GROUP", arity = "1..*", description = "The group ids.")
    private List<String> names = new ArrayList<>();

    @Option(names = "--if-exists", description = "Do not fail if a group does not exist.")
    private boolean ifExists;

    @Mixin
    private DryRun dryRun = new DryRun();

    @Mixin
    private ClientOptions options = new ClientOptions();

    private final Console console;

    GroupsDeleteCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws InterruptedException {
        Set<String> groups = new LinkedHashSet<>(names);
        if (dryRun.isSet()) {
            return plan(groups);
        }
        try (GroupsClient client = GroupsClient.connect(console, options)) {
            Map<String, KafkaFuture<Void>> deleted =
                    client.admin().deleteConsumerGroups(groups).deletedGroups();
            for (String group : groups) {
                report(client, group, deleted.get(group));
            }
            return client.exitCode();
        }
    }

    private int plan(Set<String> groups) {
        int code = ExitCode.DONE;
        try (GroupCatalog catalog = GroupCatalog.open(console, options)) {
            for (String group : groups) {
                try {
                    if (catalog.membership(group).members() > 0) {
                        throw Errors.NON_EMPTY_GROUP.exception();
                    }
                    print(group, "planned", "would delete");
                } catch (ApiException e) {
                    if (ifExists && e instanceof GroupIdNotFoundException) {
                        print(group, "missing", "missing");
                    } else {
                        console.error(GroupsClient.failure("group " + group, e));
                        code = ExitCode.FAILED;
                    }
                }
            }
        }
        return code;
    }

    private void report(GroupsClient client, String group, KafkaFuture<Void> outcome) throws InterruptedException {
        try {
            outcome.get();
            print(group, "deleted", "deleted");
        } catch (ExecutionException e) {
            if (ifExists && Failure.root(e) instanceof GroupIdNotFoundException) {
                print(group, "missing", "missing");
            } else {
                client.onFailure("group " + group, e);
            }
        }
    }

    private void print(String group, String outcome, String verb) {
        options.print(console, Fields.of("group", group, "outcome", outcome), verb + " " + group);
    }
}
