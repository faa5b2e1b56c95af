package io.braid.cli.acls;

import io.braid.cli.connection.Chunks;
import io.braid.cli.connection.ClientCommand;
import io.braid.cli.console.CliException;
import io.braid.controller.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.ResourcePattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "create",
        description = "Allow or deny operations for a principal. Creates one ACL for each combination of operation,"
                + " resource and host.")
final class AclsCreateCommand extends ClientCommand {

    @Parameters(paramLabel = "PRINCIPAL", description = "A user name such as alice, TYPE:NAME, or * for all users.")
    private String principal;

    @Mixin
    private AclOperations rights = new AclOperations();

    @Mixin
    private AclResources resources = new AclResources();

    @Option(
            names = "--host",
            paramLabel = "ADDRESS",
            description = "Apply only to clients at this address, or in a network such as 10.0.0.0/8.")
    private List<String> hosts = new ArrayList<>();

    @Override
    protected void run() throws InterruptedException, ExecutionException {
        List<AclBinding> acls = new ArrayList<>();
        for (String host : hosts.isEmpty() ? List.of("*") : hosts) {
            for (AccessControlEntry entry : rights.entries(AclOperations.principal(principal), host)) {
                for (ResourcePattern pattern : resources.patterns()) {
                    acls.add(new AclBinding(pattern, entry));
                }
            }
        }
        if (acls.isEmpty()) {
            throw CliException.usage(
                    "specify operations with --allow or --deny, and resources with --prefix, --topic, --group,"
                            + " --transactional-id or --cluster");
        }
        Admin admin = connect();
        for (List<AclBinding> some : Chunks.of(acls, Limits.MAX_ACLS_PER_REQUEST)) {
            admin.createAcls(some).all().get();
            AclLines.print(this, some);
        }
    }
}
