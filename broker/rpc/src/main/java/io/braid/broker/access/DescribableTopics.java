package io.braid.broker.access;

import io.braid.image.ClusterImage;
import io.braid.image.acl.ResourceName;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.TreeMap;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** Narrows a listing to the topics that a caller's ACLs name, so that the topics of others cost no time. Pure. */
public final class DescribableTopics {
    /** Places a prefix before all patterns that it includes. */
    private static final Comparator<ResourceName> ORDER =
            Comparator.comparing(ResourceName::name).thenComparing(pattern -> !pattern.prefixed());

    private DescribableTopics() {}

    /**
     * Returns {@link ClusterImage#topicNames} without the topics that no ACL lets the caller describe. Each name still
     * needs authorizing, because another ACL may deny it.
     */
    public static List<String> candidates(
            ClusterImage image, Authorizer authorizer, Caller caller, String prefix, String first) {
        return authorizer
                .quietly()
                .allowedPatterns(caller, AclOperation.DESCRIBE, ResourceType.TOPIC)
                .map(patterns -> matching(image, patterns, prefix, first))
                .orElseGet(() -> image.topicNames(prefix, first));
    }

    private static List<String> matching(
            ClusterImage image, Collection<ResourceName> patterns, String prefix, String first) {
        List<ResourceName> relevant = new ArrayList<>();
        for (ResourceName pattern : patterns) {
            if (pattern.prefixed() && prefix.startsWith(pattern.name())) {
                return image.topicNames(prefix, first);
            }
            if (pattern.name().startsWith(prefix)) {
                relevant.add(pattern);
            }
        }
        relevant.sort(ORDER);
        Concatenation names = new Concatenation();
        ResourceName previous = null;
        for (ResourceName pattern : relevant) {
            if (previous != null && previous.includes(pattern)) {
                continue;
            }
            previous = pattern;
            if (pattern.prefixed()) {
                names.append(image.topicNames(pattern.name(), first));
            } else if (pattern.name().compareTo(first) >= 0
                    && image.topic(pattern.name()).isPresent()) {
                names.append(List.of(pattern.name()));
            }
        }
        return names;
    }

    /** A view of several lists, one after another. */
    private static final class Concatenation extends AbstractList<String> implements RandomAccess {
        private final NavigableMap<Integer, List<String>> partsByStart = new TreeMap<>();
        private int size;

        void append(List<String> part) {
            partsByStart.put(size, part); // replaces an empty predecessor
            size += part.size();
        }

        @Override
        public String get(int index) {
            Map.Entry<Integer, List<String>> part = partsByStart.floorEntry(Objects.checkIndex(index, size));
            return part.getValue().get(index - part.getKey());
        }

        @Override
        public int size() {
            return size;
        }
    }
}
