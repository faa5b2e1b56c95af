package io.braid.cli.rules;

import io.braid.broker.config.RuleName;
import io.braid.broker.operations.ConfigChanges;
import io.braid.cli.catalog.ConfigEditor;
import io.braid.cli.connection.Chunks;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.connection.PageClient;
import io.braid.image.config.ConfigResourceType;
import io.braid.protocol.json.Fields;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Reads and alters prefix rules through Kafka's config APIs. Confined to one thread; methods block. */
record Rules(ClientOptions options, Admin admin) {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    /** The number of rules per request. */
    private static final int PAGE = 500;

    private static final int LIST_CONFIG_RESOURCES_VERSIONS = 1;

    /** Formats a rule: {@code prefix=devices. retention.ms=86400000}. */
    static void format(String prefix, Map<String, String> settings, BiConsumer<Fields, String> printer) {
        Map<String, String> sorted = new TreeMap<>(settings);
        printer.accept(
                Fields.of("prefix", prefix).with("configs", sorted), "prefix=" + prefix + " " + Fields.text(sorted));
    }

    ConfigEditor editor(String prefix, ConfigChanges changes) {
        return new ConfigEditor(admin, resource(prefix), changes);
    }

    /** Returns the settings of the rule for a prefix, or an empty map if there is no such rule. */
    Map<String, String> settings(String prefix) throws InterruptedException, ExecutionException {
        return settings(List.of(prefix)).get(prefix);
    }

    /** Passes the rules with matching prefixes to {@code each}, sorted by prefix. */
    void forEach(Predicate<String> prefixes, BiConsumer<String, Map<String, String>> each)
            throws InterruptedException, ExecutionException {
        List<String> wanted = prefixes().stream().filter(prefixes).sorted().toList();
        for (List<String> some : Chunks.of(wanted, PAGE)) {
            settings(some).forEach((prefix, settings) -> {
                if (!settings.isEmpty()) { // an empty rule has just been deleted
                    each.accept(prefix, settings);
                }
            });
        }
    }

    private Map<String, Map<String, String>> settings(List<String> prefixes)
            throws InterruptedException, ExecutionException {
        Map<String, Map<String, String>> found = new TreeMap<>();
        admin.describeConfigs(prefixes.stream().map(Rules::resource).toList())
                .all()
                .get()
                .forEach((resource, config) -> {
                    Map<String, String> settings = new TreeMap<>();
                    for (ConfigEntry entry : config.entries()) {
                        if (entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG) {
                            settings.put(entry.name(), String.valueOf(entry.value()));
                        }
                    }
                    found.put(RuleName.prefix(resource).orElseThrow(), settings);
                });
        return found;
    }

    private List<String> prefixes() throws InterruptedException, ExecutionException {
        Collection<ConfigResource> all = options.hasProperties()
                ? admin.listConfigResources(Set.of(ConfigResource.Type.TOPIC), new ListConfigResourcesOptions())
                        .all()
                        .get()
                : listRuleResources();
        return all.stream()
                .flatMap(resource -> RuleName.prefix(resource).stream())
                .toList();
    }

    /** Lists the rules with Braid's own client. Kafka's admin client can only list them along with all topics. */
    private List<ConfigResource> listRuleResources() {

        ListConfigResourcesRequestData request =
                new ListConfigResourcesRequestData().setResourceTypes(List.of(ConfigResourceType.PREFIX_RULE.id()));
        try (PageClient pages = new PageClient(options, TIMEOUT)) {
            ListConfigResourcesResponseData response = KafkaFutures.await(pages.anyBroker("the list of rules")
                    .request(request, LIST_CONFIG_RESOURCES_VERSIONS, ListConfigResourcesResponseData.class));
            Errors.forCode(response.errorCode()).maybeThrow();
            return response.configResources().stream()
                    .map(resource -> new ConfigResource(
                            ConfigResource.Type.forId(resource.resourceType()), resource.resourceName()))
                    .toList();
        }
    }

    private static ConfigResource resource(String prefix) {
        return new ConfigResource(ConfigResource.Type.TOPIC, RuleName.of(prefix));
    }
}
