package io.braid.cli.acls;

import io.braid.cli.console.CliException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import picocli.CommandLine.Option;

/** The options that select the resources of an ACL command. */
final class AclResources {

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "All topics, groups and transactional ids with this prefix.")
    private List<String> prefixes = new ArrayList<>();

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            description = "A topic. Use NAME* for a prefix, or * for all topics.")
    private List<String> topics = new ArrayList<>();

    @Option(names = "--group", paramLabel = "NAME", description = "A group, with wildcards as in --topic.")
    private List<String> groups = new ArrayList<>();

    @Option(
            names = "--transactional-id",
            paramLabel = "NAME",
            description = "A transactional id, with wildcards as in --topic.")
    private List<String> transactionalIds = new ArrayList<>();

    @Option(names = "--cluster", description = "The cluster resource.")
    private boolean cluster;

    /** Returns the selected resource patterns, which may be none. */
    List<ResourcePattern> patterns() {
        List<ResourcePattern> patterns = new ArrayList<>();
        for (String prefix : prefixes) {
            for (ResourceType type : List.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID)) {
                patterns.add(pattern(type, prefix + "*"));
            }
        }
        topics.forEach(name -> patterns.add(pattern(ResourceType.TOPIC, name)));
        groups.forEach(name -> patterns.add(pattern(ResourceType.GROUP, name)));
        transactionalIds.forEach(name -> patterns.add(pattern(ResourceType.TRANSACTIONAL_ID, name)));
        if (cluster) {
            patterns.add(new ResourcePattern(ResourceType.CLUSTER, Resource.CLUSTER_NAME, PatternType.LITERAL));
        }
        return patterns;
    }

    private static ResourcePattern pattern(ResourceType type, String name) {
        if (name.isEmpty()) {
            throw CliException.usage("a resource name must not be empty");
        }
        return name.length() > 1 && name.endsWith("*")
                ? new ResourcePattern(type, name.substring(0, name.length() - 1), PatternType.PREFIXED)
                : new ResourcePattern(type, name, PatternType.LITERAL);
    }
}
