package io.braid.cli.acls;

import io.braid.broker.handler.PageCollector.Page;
import io.braid.broker.operations.Listings;
import io.braid.cli.connection.ClientCommand;
import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.connection.MergedPages;
import io.braid.cli.connection.PageClient;
import io.braid.protocol.page.PageApis;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "list", description = "List all ACLs, or only those that match the filters.")
final class AclsListCommand extends ClientCommand {

    @Mixin
    private AclSelection selection = new AclSelection();

    @Override
    protected void run() throws InterruptedException, ExecutionException {
        if (PageClient.list(options, PageApis.ACLS, this::print)) {
            return;
        }
        Admin admin = connect();
        selection.find(admin).stream().sorted(AclLines.ORDER).forEach(this::printAcl);
    }

    private void print(PageClient pages) {
        Listings listings = new Listings(pages.anyBroker("a page"));
        List<Function<String, Page<AclBinding>>> filters = new ArrayList<>();
        for (AclBindingFilter filter : selection.searches()) {
            ApiMessage request = new DescribeAclsRequest.Builder(filter)
                    .build(ApiKeys.DESCRIBE_ACLS.latestVersion())
                    .data();
            filters.add(
                    after -> KafkaFutures.await(listings.page(PageApis.ACLS, after, request, AclsListCommand::sorted)));
        }
        Predicate<AclBinding> selected = selection.ofResources();
        MergedPages.forEach(filters, AclLines.ORDER, acl -> {
            if (selected.test(acl)) {
                printAcl(acl);
            }
        });
    }

    private static List<AclBinding> sorted(ApiMessage page) {
        return DescribeAclsResponse.aclBindings(((DescribeAclsResponseData) page).resources()).stream()
                .sorted(AclLines.ORDER)
                .toList();
    }

    private void printAcl(AclBinding acl) {
        printRow(AclLines.fields(acl), AclLines.text(acl));
    }
}
