package io.braid.broker.quota;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;

/**
 * The filter of a DescribeClientQuotas request (KIP-546). Immutable.
 *
 * @param types the types that an entity must have
 * @param names the required names, by type; an empty name selects the default
 * @param strict whether entities with additional types are excluded
 */
record QuotaFilter(Set<String> types, Map<String, Optional<String>> names, boolean strict) {

    /**
     * Parses the filter of a request.
     *
     * @throws InvalidRequestException with Kafka's message, if the filter is invalid
     * @throws UnsupportedVersionException if an entity type is unknown
     */
    static QuotaFilter of(DescribeClientQuotasRequestData request) {
        Map<String, Optional<String>> names = new HashMap<>();
        Set<String> types = new HashSet<>();
        for (ComponentData component : request.components()) {
            if (names.containsKey(component.entityType()) || !types.add(component.entityType())) {
                throw new InvalidRequestException(
                        "Entity type " + component.entityType() + " cannot appear more than once in the filter.");
            }
            name(component).ifPresent(name -> names.put(component.entityType(), name));
        }
        if (types.contains(ClientQuotaEntity.IP) && types.size() > 1) {
            throw new InvalidRequestException("Invalid entity filter component combination. IP filter component"
                    + " should not be used with user or clientId filter component.");
        }
        return new QuotaFilter(types, names, request.strict());
    }

    boolean matches(QuotaEntity entity) {
        return entity.names().keySet().containsAll(types)
                && entity.names().entrySet().containsAll(names.entrySet())
                && (!strict || entity.names().size() == types.size());
    }

    /** Returns the name that a component matches, which is empty for the default, or nothing if it matches any name. */
    private static Optional<Optional<String>> name(ComponentData component) {
        if (component.entityType().isEmpty()) {
            throw new InvalidRequestException("Invalid empty entity type.");
        }
        if (!DescribeClientQuotasHandler.TYPES.contains(component.entityType())) {
            throw new UnsupportedVersionException("Unsupported entity type " + component.entityType());
        }
        boolean exact = component.matchType() == DescribeClientQuotasRequest.MATCH_TYPE_EXACT;
        if (exact == (component.match() == null)) {
            throw new InvalidRequestException(
                    exact
                            ? "Request specified MATCH_TYPE_EXACT, but set match string to null."
                            : "Request specified no exact match, but also specified a match string.");
        }
        return switch (component.matchType()) {
            case DescribeClientQuotasRequest.MATCH_TYPE_EXACT -> Optional.of(Optional.of(component.match()));
            case DescribeClientQuotasRequest.MATCH_TYPE_DEFAULT -> Optional.of(Optional.empty());
            case DescribeClientQuotasRequest.MATCH_TYPE_SPECIFIED -> Optional.empty();
            default -> throw new InvalidRequestException("Unknown match type " + component.matchType());
        };
    }
}
