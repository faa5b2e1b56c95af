package io.braid.broker.quota;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/**
 * The subject of a quota: a user, a client id, both, an address, or a topic prefix. An empty name is the default for
 * all entities without a specific quota.
 *
 * @param names the names by entity type
 */
record QuotaEntity(SortedMap<String, Optional<String>> names) {
    /** A Braid-specific entity type. */
    static final String TOPIC_PREFIX = "topic-prefix";

    private static final String DEFAULT = "<default>";

    QuotaEntity {
        names = Collections.unmodifiableSortedMap(new TreeMap<>(names));
    }

    static QuotaEntity of(Map<String, Optional<String>> names) {
        return new QuotaEntity(new TreeMap<>(names));
    }

    static QuotaEntity of(String type, Optional<String> name) {
        return of(Map.of(type, name));
    }

    static QuotaEntity prefix(String prefix) {
        return of(TOPIC_PREFIX, Optional.of(prefix));
    }

    static QuotaEntity client(Optional<String> user, Optional<String> clientId) {
        return of(Map.of(ClientQuotaEntity.USER, user, ClientQuotaEntity.CLIENT_ID, clientId));
    }

    QuotaKey.Holder holder() {
        return names.containsKey(ClientQuotaEntity.IP)
                ? QuotaKey.Holder.ADDRESS
                : names.containsKey(TOPIC_PREFIX) ? QuotaKey.Holder.TOPIC_PREFIX : QuotaKey.Holder.CLIENT;
    }

    /**
     * Returns the form stored in the metadata, such as {@code client-id=<default>,user=alice}. Names are URL-encoded.
     */
    String text() {
        StringBuilder text = new StringBuilder();
        names.forEach((type, name) -> text.append(text.length() == 0 ? "" : ",")
                .append(type)
                .append('=')
                .append(name.map(plain -> URLEncoder.encode(plain, StandardCharsets.UTF_8))
                        .orElse(DEFAULT)));
        return text.toString();
    }

    /** Parses the result of {@link #text()}. */
    static QuotaEntity parse(String text) {
        SortedMap<String, Optional<String>> names = new TreeMap<>();
        for (String part : text.split(",", -1)) {
            int equals = part.indexOf('=');
            String name = part.substring(equals + 1);
            names.put(
                    part.substring(0, Math.max(0, equals)),
                    name.equals(DEFAULT)
                            ? Optional.empty()
                            : Optional.of(URLDecoder.decode(name, StandardCharsets.UTF_8)));
        }
        return new QuotaEntity(names);
    }
}
