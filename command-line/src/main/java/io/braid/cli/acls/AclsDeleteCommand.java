package io.braid.cli.acls;

import io.braid.cli.connection.Chunks;
import io.braid.cli.connection.ClientCommand;
import io.braid.cli.console.CliException;
import io.braid.cli.console.DryRun;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "delete", description = "Delete the matching ACLs and print them.")
final class AclsDeleteCommand extends ClientCommand {

    @Mixin
    private AclSelection selection = new AclSelection();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Override
    protected void run() throws InterruptedException, ExecutionException {
        if (selection.isEverything()) {
            throw CliException.usage("specify the ACLs to delete by principal, resource or operation");
        }
        Admin admin = connect();
        if (dryRun.isSet()) {
            Set<AclBinding> found = selection.find(admin);
            AclLines.print(this, found);
            // The ACLs look the same as after a deletion, because scripts parse both.
            console.error("dry run: would delete " + found.size() + (found.size() == 1 ? " ACL" : " ACLs"));
            return;
        }
        for (List<AclBindingFilter> some : Chunks.of(selection.filters(), Chunks.NAMES)) {
            AclLines.print(
                    this, new LinkedHashSet<>(admin.deleteAcls(some).all().get()));
        }
    }
}
