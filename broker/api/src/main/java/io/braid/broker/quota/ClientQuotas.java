package io.braid.broker.quota;

import io.braid.image.ClusterImage;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.config.Configs;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/** The cluster's quotas and the rules for which one applies to a client. Immutable. */
final class ClientQuotas {
    static final ClientQuotas NONE = new ClientQuotas(Map.of());

    private final Map<String, Configs> byEntity;
    private final Set<QuotaKey> used = EnumSet.noneOf(QuotaKey.class);

    private ClientQuotas(Map<String, Configs> byEntity) {
        this.byEntity = byEntity;
        for (Configs quotas : byEntity.values()) {
            quotas.keySet().forEach(key -> QuotaKey.of(key).ifPresent(used::add));
        }
    }

    /** Reads the quotas of an image by scanning all non-topic configs. */
    static ClientQuotas of(ClusterImage image) {
        Map<String, Configs> quotas = new HashMap<>();
        forEachIn(image, quotas::put);
        return quotas.isEmpty() ? NONE : new ClientQuotas(quotas);
    }

    /** Visits the quotas of an image, each with the {@linkplain QuotaEntity#text text} of its entity. */
    static void forEachIn(ClusterImage image, BiConsumer<String, Configs> action) {
        image.forEachConfig(config -> {
            if (config.is(ConfigResourceType.QUOTAS_AND_FEATURES)
                    && !config.name().equals(ConfigResourceType.FEATURES)) {
                action.accept(config.name(), config.configs());
            } else if (config.is(ConfigResourceType.PREFIX_QUOTAS)) {
                action.accept(QuotaEntity.prefix(config.name()).text(), config.configs());
            }
        });
    }

    /** The quota that applies to a client.
     *
     * @param holder the entity that shares the quota; with a default quota, each user or client has a separate one
     * @param rate the limit per second
     */
    record Quota(QuotaEntity holder, double rate) {}

    boolean isEmpty() {
        return byEntity.isEmpty();
    }

    boolean uses(QuotaKey key) {
        return used.contains(key);
    }

    void forEach(BiConsumer<QuotaEntity, Configs> action) {
        byEntity.forEach((entity, quotas) -> action.accept(QuotaEntity.parse(entity), quotas));
    }

    /**
     * Returns a client's most specific quota in Kafka's order of precedence: user and client id, user and default
     * client id, user, and so on.
     */
    Optional<Quota> of(QuotaKey key, String user, String clientId) {
        if (!uses(key)) {
            return Optional.empty();
        }
        Optional<String> u = Optional.of(user);
        Optional<String> c = Optional.of(clientId);
        Optional<String> any = Optional.empty();
        QuotaEntity both = QuotaEntity.client(u, c);
        QuotaEntity ofUser = QuotaEntity.of(ClientQuotaEntity.USER, u);
        QuotaEntity ofClient = QuotaEntity.of(ClientQuotaEntity.CLIENT_ID, c);
        return quota(key, both, both)
                .or(() -> quota(key, QuotaEntity.client(u, any), both))
                .or(() -> quota(key, ofUser, ofUser))
                .or(() -> quota(key, QuotaEntity.client(any, c), both))
                .or(() -> quota(key, QuotaEntity.client(any, any), both))
                .or(() -> quota(key, QuotaEntity.of(ClientQuotaEntity.USER, any), ofUser))
                .or(() -> quota(key, ofClient, ofClient))
                .or(() -> quota(key, QuotaEntity.of(ClientQuotaEntity.CLIENT_ID, any), ofClient));
    }

    /** Returns the number of connections that an address may open per second. */
    Optional<Quota> ofAddress(String address) {
        if (!uses(QuotaKey.CONNECTION_CREATION_RATE)) {
            return Optional.empty();
        }
        QuotaEntity holder = QuotaEntity.of(ClientQuotaEntity.IP, Optional.of(address));
        return quota(QuotaKey.CONNECTION_CREATION_RATE, holder, holder)
                .or(() -> quota(
                        QuotaKey.CONNECTION_CREATION_RATE,
                        QuotaEntity.of(ClientQuotaEntity.IP, Optional.empty()),
                        holder));
    }

    /** Returns the combined produce byte rate of the topics with a prefix. */
    Optional<Quota> ofPrefix(String prefix) {
        QuotaEntity holder = QuotaEntity.prefix(prefix);
        return quota(QuotaKey.PRODUCER_BYTE_RATE, holder, holder);
    }

    private Optional<Quota> quota(QuotaKey key, QuotaEntity entity, QuotaEntity holder) {
        Configs quotas = byEntity.get(entity.text());
        String rate = quotas == null ? null : quotas.get(key.key());
        return rate == null ? Optional.empty() : Optional.of(new Quota(holder, Double.parseDouble(rate)));
    }
}
