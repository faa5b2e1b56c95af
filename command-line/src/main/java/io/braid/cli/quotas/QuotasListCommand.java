package io.braid.cli.quotas;

import io.braid.broker.operations.Listings;
import io.braid.cli.connection.ClientCommand;
import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.connection.PageClient;
import io.braid.protocol.page.PageApis;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntryData;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import picocli.CommandLine.Command;

@Command(name = "list", description = "List all quotas.")
final class QuotasListCommand extends ClientCommand {

    @Override
    protected void run() throws InterruptedException, ExecutionException {
        if (PageClient.list(options, PageApis.QUOTAS, this::print)) {
            return;
        }
        Admin admin = connect();
        Map<String, Map<String, Double>> sorted = new TreeMap<>();
        admin.describeClientQuotas(ClientQuotaFilter.all())
                .entities()
                .get()
                .forEach((entity, quotas) -> sorted.put(QuotaEntityOptions.text(entity), new TreeMap<>(quotas)));
        sorted.forEach(this::print);
    }

    private void print(PageClient pages) {
        String next = "";
        do {
            var page = KafkaFutures.await(new Listings(pages.anyBroker("a page")).quotas(next));
            for (EntryData entry : page.entries()) {
                Map<String, String> names = new HashMap<>();
                entry.entity().forEach(part -> names.put(part.entityType(), part.entityName()));
                Map<String, Double> quotas = new TreeMap<>();
                entry.values().forEach(value -> quotas.put(value.key(), value.value()));
                print(QuotaEntityOptions.text(new ClientQuotaEntity(names)), quotas);
            }
            next = page.next();
        } while (!next.isEmpty());
    }

    private void print(String holder, Map<String, Double> quotas) {
        printRow(QuotaEntityOptions.fields(holder, quotas), QuotaEntityOptions.line(holder, quotas));
    }
}
