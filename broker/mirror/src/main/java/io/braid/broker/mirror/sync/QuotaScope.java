package io.braid.broker.mirror.sync;

import io.braid.broker.mirror.sync.SyncNote.Kind;
import io.braid.broker.quota.AlterClientQuotasHandler;
import io.braid.controller.Command;
import io.braid.controller.ConfigChange;
import io.braid.controller.ConfigChange.Operation;
import io.braid.image.ClusterImage;
import io.braid.image.TopicLimits;
import io.braid.image.config.Configs;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/**
 * Selects the source's quotas that a link copies, and compares them with the local ones. A link with prefixes copies
 * only the quotas of its principals and prefixes, because the others would also limit unrelated clients. Immutable.
 */
public final class QuotaScope {
    private static final String TOPIC_PREFIX = "topic-prefix";

    /** The options of {@code braid quotas set}, by entity type and by quota key. */
    private static final Map<String, String> OPTIONS = Map.ofEntries(
            Map.entry(ClientQuotaEntity.USER, "--user"),
            Map.entry(ClientQuotaEntity.CLIENT_ID, "--client-id"),
            Map.entry(ClientQuotaEntity.IP, "--address"),
            Map.entry(TOPIC_PREFIX, "--prefix"),
            Map.entry("producer_byte_rate", "--produce"),
            Map.entry("consumer_byte_rate", "--consume"),
            Map.entry("request_percentage", "--request-time"),
            Map.entry("controller_mutation_rate", "--mutations"),
            Map.entry("connection_creation_rate", "--connections"),
            Map.entry(TopicLimits.TOPICS, "--topics"),
            Map.entry(TopicLimits.PARTITIONS, "--partitions"),
            Map.entry(TopicLimits.STORED_BYTES, "--stored"));

    /** The quotas of an entity, with their values as the metadata stores them. */
    private record Quotas(ClientQuotaEntity entity, Map<String, String> values) {}

    /** By claim key, which is the type and name of the entity's config resource, separated by a space. */
    private final SortedMap<String, Quotas> wanted = new TreeMap<>();

    /**
     * Applies the rules.
     *
     * @param principals tests whether a principal uses the link's topics
     * @param notes receives the quotas that are not copied
     */
    public QuotaScope(
            Map<ClientQuotaEntity, Map<String, Double>> source,
            List<String> prefixes,
            Predicate<String> principals,
            Consumer<SyncNote> notes) {
        source.forEach((entity, quotas) -> quotas.forEach((key, value) -> {
            EntryData entry = new EntryData();
            entity.entries()
                    .forEach((type, name) -> entry.entity()
                            .add(new EntityData().setEntityType(type).setEntityName(name)));
            entry.ops().add(new OpData().setKey(key).setValue(value));
            String invalid =
                    Double.isFinite(value) ? AlterClientQuotasHandler.validate(entry) : "the value is not finite";
            if (!invalid.isEmpty()) {
                notes.accept(new SyncNote(Kind.QUOTA, describe(entity, key), "not copied: " + invalid, ""));
            } else if (prefixes.isEmpty() || concerns(entity, prefixes, principals)) {
                ConfigChange change = AlterClientQuotasHandler.change(entry);
                wanted.computeIfAbsent(
                                change.resourceType() + " " + change.resourceName(),
                                name -> new Quotas(entity, new TreeMap<>()))
                        .values()
                        .put(key, change.operations().get(0).value());
            } else {
                notes.accept(note(entity, key, value, "not copied, because it is not specific to the link's prefixes"));
            }
        }));
    }

    /** Returns the number of quotas that the link copies. */
    public int size() {
        return wanted.values().stream()
                .mapToInt(quotas -> quotas.values().size())
                .sum();
    }

    private static boolean concerns(ClientQuotaEntity entity, List<String> prefixes, Predicate<String> principals) {
        String user = entity.entries().get(ClientQuotaEntity.USER);
        String prefix = entity.entries().get(TOPIC_PREFIX);
        return (user != null && principals.test("User:" + user))
                || (prefix != null && prefixes.stream().anyMatch(prefix::startsWith));
    }

    /**
     * Returns the commands that bring the local quotas in line. A claim holds the values that the link last wrote, and
     * changes in the same command. A quota with any other value was set here, and stays.
     */
    List<Command> changes(ClusterImage image, Uuid linkId, Consumer<SyncNote> notes) {
        Claims claims = new Claims(linkId, "quota");
        SortedMap<String, Configs> claimed = claims.in(image);
        SortedSet<String> entities = new TreeSet<>(wanted.keySet());
        entities.addAll(claimed.keySet());
        List<ConfigChange> changes = new ArrayList<>();
        for (String entity : entities) {
            String[] resource = entity.split(" ", 2);
            byte type = Byte.parseByte(resource[0]);
            Map<String, String> local = image.config(type, resource[1]);
            Map<String, String> before = claimed.getOrDefault(entity, Configs.EMPTY);
            Map<String, String> after = copyable(wanted.get(entity), local, before, notes);
            List<Operation> operations = new ArrayList<>();
            after.forEach((key, value) -> {
                if (!value.equals(local.get(key))) {
                    operations.add(Operation.set(key, value));
                }
            });
            before.forEach((key, value) -> {
                if (!after.containsKey(key) && value.equals(local.get(key))) {
                    operations.add(Operation.delete(key));
                }
            });
            if (!operations.isEmpty() || !after.equals(before)) {
                changes.add(claims.set(entity, after));
                changes.add(new ConfigChange(type, resource[1], false, operations));
            }
        }
        return Claims.commands(changes);
    }

    /** Returns the source's values for the keys that have no local value. The source's quotas may be null. */
    private static Map<String, String> copyable(
            Quotas source, Map<String, String> local, Map<String, String> claimed, Consumer<SyncNote> notes) {
        Map<String, String> copyable = new TreeMap<>();
        (source == null ? Map.<String, String>of() : source.values()).forEach((key, value) -> {
            String here = local.get(key);
            if (here == null || here.equals(claimed.get(key))) {
                copyable.put(key, value);
            } else if (!here.equals(value)) {
                notes.accept(note(
                        source.entity(),
                        key,
                        Double.parseDouble(value),
                        "not copied, because another value was set on this cluster"));
            }
        });
        return copyable;
    }

    private static SyncNote note(ClientQuotaEntity entity, String key, double value, String message) {
        List<String> options = new ArrayList<>();
        new TreeMap<>(entity.entries())
                .forEach((type, name) -> options.add(OPTIONS.get(type) + "=" + (name == null ? "*" : name)));
        options.add(OPTIONS.get(key) + "="
                + BigDecimal.valueOf(value).stripTrailingZeros().toPlainString());
        return new SyncNote(Kind.QUOTA, describe(entity, key), message, "braid quotas set " + ShellWords.join(options));
    }

    private static String describe(ClientQuotaEntity entity, String key) {
        StringBuilder text = new StringBuilder();
        new TreeMap<>(entity.entries())
                .forEach((type, name) -> text.append(type)
                        .append('=')
                        .append(name == null ? "*" : name)
                        .append(' '));
        return text + key;
    }
}
