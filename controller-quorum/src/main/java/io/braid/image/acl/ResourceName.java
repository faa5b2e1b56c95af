package io.braid.image.acl;

import java.util.Objects;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * A resource pattern.
 *
 * @param type as in Kafka's {@code ResourceType}
 * @param prefixed whether the name is a prefix; otherwise it is a literal name, or "*" for all names
 */
public record ResourceName(byte type, boolean prefixed, String name) {
    public ResourceName {
        Objects.requireNonNull(name);
    }

    /** Returns whether this pattern matches every name that the other one does. */
    public boolean includes(ResourceName other) {
        return type == other.type
                && (isWildcard() || (prefixed ? !other.isWildcard() && other.name.startsWith(name) : equals(other)));
    }

    /** Returns whether this pattern matches every name. */
    boolean isWildcard() {
        return !prefixed && name.equals(ResourcePattern.WILDCARD_RESOURCE);
    }

    public static ResourceName of(ResourcePattern pattern) {
        return new ResourceName(
                pattern.resourceType().code(), pattern.patternType() == PatternType.PREFIXED, pattern.name());
    }

    public ResourcePattern toPattern() {
        return new ResourcePattern(
                ResourceType.fromCode(type), name, prefixed ? PatternType.PREFIXED : PatternType.LITERAL);
    }
}
