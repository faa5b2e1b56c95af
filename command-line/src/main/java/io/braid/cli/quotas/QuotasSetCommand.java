package io.braid.cli.quotas;

import io.braid.cli.connection.ClientCommand;
import io.braid.cli.console.CliException;
import io.braid.cli.units.Units;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaAlteration.Op;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "set", description = "Set quotas. Quotas that you do not specify remain unchanged.")
final class QuotasSetCommand extends ClientCommand {

    @Mixin
    private QuotaEntityOptions holder = new QuotaEntityOptions();

    @Option(
            names = "--produce",
            paramLabel = "BYTES",
            converter = Units.QuotaBytes.class,
            description = "The produce rate, in bytes per second, such as 5MB.")
    private Double produce;

    @Option(
            names = "--consume",
            paramLabel = "BYTES",
            converter = Units.QuotaBytes.class,
            description = "The fetch rate, in bytes per second, such as 5MB.")
    private Double consume;

    @Option(
            names = "--request-time",
            paramLabel = "PERCENT",
            description = "The request time, as a percentage of one network thread.")
    private Double requestTime;

    @Option(
            names = "--mutations",
            paramLabel = "PARTITIONS",
            description = "The number of partitions created or deleted per second.")
    private Double mutations;

    @Option(
            names = "--connections",
            paramLabel = "N",
            description = "The number of new connections per second from an address.")
    private Double connections;

    @Option(names = "--topics", paramLabel = "N", description = "The maximum number of topics with the prefix.")
    private Double topics;

    @Option(
            names = "--partitions",
            paramLabel = "N",
            description = "The maximum total number of partitions of the topics with the prefix.")
    private Double partitions;

    @Option(
            names = "--stored",
            paramLabel = "BYTES",
            converter = Units.QuotaBytes.class,
            description = "The maximum total size of the topics with the prefix, excluding replication, such as 10GiB.")
    private Double stored;

    @Override
    protected void run() throws InterruptedException, ExecutionException {
        Map<String, Double> quotas = new LinkedHashMap<>();
        put(quotas, "producer_byte_rate", produce);
        put(quotas, "consumer_byte_rate", consume);
        put(quotas, "request_percentage", requestTime);
        put(quotas, "controller_mutation_rate", mutations);
        put(quotas, "connection_creation_rate", connections);
        put(quotas, "topics", topics);
        put(quotas, "partitions", partitions);
        put(quotas, "stored_bytes", stored);
        List<Op> changes = new ArrayList<>();
        quotas.forEach((key, value) -> changes.add(new Op(key, value)));
        ClientQuotaEntity entity = holder.entity();
        if (changes.isEmpty()) {
            throw CliException.usage(
                    "specify a quota: --produce, --consume, --request-time, --mutations, --connections, --topics,"
                            + " --partitions or --stored");
        }
        Admin admin = connect();
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(entity, changes)))
                .all()
                .get();
        String name = QuotaEntityOptions.text(entity);
        print(QuotaEntityOptions.fields(name, quotas), QuotaEntityOptions.line(name, quotas));
    }

    private static void put(Map<String, Double> quotas, String key, Double value) {
        if (value != null) {
            quotas.put(key, value);
        }
    }
}
