package io.braid.cli.quotas;

import io.braid.cli.connection.ClientCommand;
import io.braid.cli.console.CliException;
import io.braid.cli.console.DryRun;
import io.braid.protocol.json.Fields;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterClientQuotasOptions;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "delete", description = "Delete all quotas of a user, client id, address or topic prefix.")
final class QuotasDeleteCommand extends ClientCommand {

    @Mixin
    private QuotaEntityOptions holder = new QuotaEntityOptions();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Override
    protected void run() throws InterruptedException, ExecutionException {
        ClientQuotaEntity entity = holder.entity();
        Admin admin = connect();
        Map<String, Double> quotas = admin.describeClientQuotas(ClientQuotaFilter.all())
                .entities()
                .get()
                .get(entity);
        if (quotas == null) {
            throw CliException.failed(QuotaEntityOptions.text(entity) + " has no quota; see braid quotas list");
        }
        admin.alterClientQuotas(
                        List.of(new ClientQuotaAlteration(
                                entity,
                                quotas.keySet().stream()
                                        .map(key -> new ClientQuotaAlteration.Op(key, null))
                                        .toList())),
                        new AlterClientQuotasOptions().validateOnly(dryRun.isSet()))
                .all()
                .get();
        String name = QuotaEntityOptions.text(entity);
        printChange(dryRun, "delete", "deleted", Fields.of("holder", name), name);
    }
}
