package io.braid.cli.quotas;

import io.braid.cli.console.CliException;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import picocli.CommandLine.Option;

/** Whom a command on quotas is about. */
final class QuotaHolder {
    private static final String DEFAULT = "*";

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "A user; * stands for each user without a quota of its own.")
    private String user;

    @Option(
            names = "--client-id",
            paramLabel = "ID",
            description = "A client id, as with --user; both together are narrower.")
    private String clientId;

    @Option(names = "--address", paramLabel = "IP", description = "An address, as with --user.")
    private String address;

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "All topics together whose names begin so.")
    private String prefix;

    /** @throws CliException if nobody is named, or an address and somebody else */
    ClientQuotaEntity entity() {
        Map<String, String> names = new HashMap<>();
        put(names, ClientQuotaEntity.USER, user);
        put(names, ClientQuotaEntity.CLIENT_ID, clientId);
        put(names, ClientQuotaEntity.IP, address);
        if (prefix != null) {
            names.put("topic-prefix", prefix);
        }
        if (names.isEmpty() || ((address != null || prefix != null) && names.size() > 1)) {
            throw CliException.usage("say whose quota it is: --user, --client-id or both, or --address, or --prefix");
        }
        return new ClientQuotaEntity(names);
    }

    private static void put(Map<String, String> names, String type, String name) {
        if (name != null) {
            names.put(type, name.equals(DEFAULT) ? null : name);
        }
    }

    /** One line for the quotas of a holder: {@code user=alice producer_byte_rate=5000000}. */
    static String line(String holder, Map<String, Double> quotas) {
        StringBuilder line = new StringBuilder(holder);
        new TreeMap<>(quotas).forEach((key, value) -> line.append(' ')
                .append(key)
                .append('=')
                .append(new BigDecimal(Double.toString(value))
                        .stripTrailingZeros()
                        .toPlainString()));
        return line.toString();
    }

    /** Such as {@code client-id=app user=*}. */
    static String text(ClientQuotaEntity entity) {
        StringBuilder text = new StringBuilder();
        new TreeMap<>(entity.entries()).forEach((type, name) -> text.append(text.length() == 0 ? "" : " ")
                .append(type.equals(ClientQuotaEntity.IP) ? "address" : type)
                .append('=')
                .append(name == null ? DEFAULT : name));
        return text.toString();
    }
}
