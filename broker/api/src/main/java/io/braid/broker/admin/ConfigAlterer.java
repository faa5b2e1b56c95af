package io.braid.broker.admin;

import static io.braid.broker.topic.Rejections.error;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.config.ConfigEntry;
import io.braid.broker.config.key.QueueKeys;
import io.braid.broker.config.value.ListEdit;
import io.braid.broker.handler.CommandBatch;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.schema.registry.SubjectAccess;
import io.braid.controller.Command;
import io.braid.controller.ConfigChange;
import io.braid.controller.ConfigChange.Kind;
import io.braid.controller.ConfigChange.Operation;
import io.braid.image.ClusterImage;
import io.braid.image.config.DeadLetterOwner;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates config changes and submits the valid ones to the quorum, for both AlterConfigs and IncrementalAlterConfigs.
 * The changes to one resource are atomic. Thread-safe.
 */
public record ConfigAlterer(MetadataSource metadata, Authorizer authorizer, ResourceConfigs configs) {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigAlterer.class);
    private static final Set<String> DEAD_LETTER_KEYS =
            Set.of(QueueKeys.DEAD_LETTER_TOPIC.name(), QueueKeys.DEAD_LETTER_COPY_RECORD.name());

    private static final Comparator<ConfigResource> RESOURCE_ORDER =
            Comparator.comparing(ConfigResource::type).thenComparing(ConfigResource::name);

    /**
     * One requested change to a key.
     *
     * @param kind Kafka's id of the operation
     * @param value null if the request has none
     */
    record Edit(byte kind, String key, String value) {}

    /**
     * The requested changes to one resource.
     *
     * @param replaceAll whether to delete the keys that are not listed
     */
    record Alteration(byte resourceType, String resourceName, boolean replaceAll, List<Edit> edits) {
        ConfigResource resource() {
            return new ConfigResource(ConfigResource.Type.forId(resourceType), resourceName);
        }
    }

    /**
     * Applies or only validates the changes. Completes once this broker's metadata image reflects them, with one result
     * per resource, in order.
     */
    CompletableFuture<List<ApiError>> alter(Caller caller, List<Alteration> alterations, boolean validateOnly) {
        ClusterImage image = metadata.image();
        Map<ConfigResource, Long> times = alterations.stream()
                .collect(Collectors.groupingBy(
                        Alteration::resource, () -> new TreeMap<>(RESOURCE_ORDER), Collectors.counting()));
        CommandBatch<ConfigChange> batch = new CommandBatch<>();
        for (Alteration alteration : alterations) {
            Optional<ApiError> rejection = times.get(alteration.resource()) > 1
                    ? error(Errors.INVALID_REQUEST, "Each resource must appear at most once.")
                    : validate(caller, image, alteration);
            if (rejection.isPresent()) {
                batch.addResult(rejection.get());
            } else if (alteration.resource().type() == ConfigResource.Type.BROKER_LOGGER) {
                if (!validateOnly) {
                    new LoggerAlterer(configs.loggers()).change(alteration.edits());
                }
                batch.addResult(ApiError.NONE);
            } else {
                if (!validateOnly) {
                    warnOfKeysWithoutEffect(alteration);
                }
                batch.add(change(caller, image, alteration));
            }
        }
        return batch.submit(
                changes -> metadata.submitFor(caller.principal(), new Command.AlterConfigs(changes, validateOnly)));
    }

    /**
     * Warns about ignored keys, and about unknown keys, which are accepted (see {@link ResourceConfigs#invalid}) but are
     * usually typos.
     */
    private void warnOfKeysWithoutEffect(Alteration alteration) {
        ConfigResource resource = alteration.resource();
        for (Edit edit : alteration.edits()) {
            boolean sets = edit.kind() == Kind.SET.id() || edit.kind() == Kind.APPEND.id();
            if (sets && configs.isUnknown(resource, edit.key())) {
                LOG.warn(
                        "event=unknown_key_set broker=\"{}\" key=\"{}\" effect=none like={}",
                        alteration.resourceName(),
                        edit.key(),
                        configs.suggestKey(edit.key()).orElse("nothing"));
            } else if (sets) {
                ResourceConfigs.whyIgnored(resource, edit.key())
                        .ifPresent(reason -> LOG.warn(
                                "event=ignored_key_set resource={} name=\"{}\" key={} effect=none reason=\"{}\"",
                                resource.type(),
                                resource.name(),
                                edit.key(),
                                reason));
            }
        }
    }

    private Optional<ApiError> validate(Caller caller, ClusterImage image, Alteration alteration) {
        ConfigResource resource = alteration.resource();
        return ConfigAccess.denied(authorizer, caller, AclOperation.ALTER_CONFIGS, resource)
                .or(() -> malformed(alteration))
                .or(() -> configs.validateResource(resource))
                .or(() -> invalid(image, alteration))
                .or(() -> alteration.edits().stream()
                        .filter(edit -> edit.kind() != Kind.DELETE.id())
                        .flatMap(edit ->
                                SubjectAccess.deniedSetting(authorizer, caller, edit.key(), edit.value()).stream())
                        .findFirst())
                .or(() -> deadLetterTopic(image, alteration)
                        .flatMap(topic -> ConfigAccess.deniedDeadLetters(
                                authorizer, caller, topic, image.topic(topic).isPresent())));
    }

    /** Returns a group's resulting dead-letter topic if valid edits select that topic or the content of its records. */
    private Optional<String> deadLetterTopic(ClusterImage image, Alteration alteration) {
        if (!setsDeadLetters(alteration)) {
            return Optional.empty();
        }
        return Optional.ofNullable(after(image, alteration).get(QueueKeys.DEAD_LETTER_TOPIC.name()))
                .map(QueueKeys.DEAD_LETTER_TOPIC.type()::parse)
                .filter(topic -> !topic.isEmpty());
    }

    private static boolean setsDeadLetters(Alteration alteration) {
        return alteration.resource().type() == ConfigResource.Type.GROUP
                && alteration.edits().stream()
                        .anyMatch(edit -> edit.kind() == Kind.SET.id() && DEAD_LETTER_KEYS.contains(edit.key()));
    }

    private static Optional<ApiError> malformed(Alteration alteration) {
        Set<String> keys = new HashSet<>();
        List<String> nulls = new ArrayList<>();
        for (Edit edit : alteration.edits()) {
            if (edit.kind() < 0 || edit.kind() >= Kind.values().length) {
                return error(Errors.INVALID_REQUEST, "Unknown operations type " + edit.kind());
            }
            if (edit.key().equals(DeadLetterOwner.KEY)) {
                return error(
                        Errors.INVALID_CONFIG,
                        edit.key() + " cannot be changed; set the dead-letter topic to become its owner.");
            }
            if (!keys.add(edit.key())) {
                return error(Errors.INVALID_REQUEST, "Error due to duplicate config keys");
            }
            if (edit.value() == null && Kind.of(edit.kind()) != Kind.DELETE) {
                nulls.add(edit.key());
            }
        }
        return nulls.isEmpty()
                ? Optional.empty()
                : error(Errors.INVALID_REQUEST, "Null value not supported for : " + String.join(", ", nulls));
    }

    /** Returns the error of the first invalid edit, if any. */
    private Optional<ApiError> invalid(ClusterImage image, Alteration alteration) {
        ConfigResource resource = alteration.resource();
        if (resource.type() == ConfigResource.Type.BROKER_LOGGER) {
            return new LoggerAlterer(configs.loggers()).validate(alteration);
        }
        for (Edit edit : alteration.edits()) {
            Kind kind = Kind.of(edit.kind());
            Optional<ApiError> wrong = switch (kind) {
                case SET -> configs.invalid(resource, edit.key(), edit.value());
                case DELETE -> Optional.empty();
                case APPEND, SUBTRACT -> invalidEdit(image, resource, kind, edit);
            };
            if (wrong.isPresent()) {
                return wrong;
            }
        }
        return configs.invalidTogether(image, resource, after(image, alteration));
    }

    /** Returns the resource's configs after all edits, which must be valid. */
    private Map<String, String> after(ClusterImage image, Alteration alteration) {
        ConfigResource resource = alteration.resource();
        Map<String, String> now = ConfigLocation.of(resource).in(image);
        Map<String, String> after = new HashMap<>(alteration.replaceAll() ? Map.of() : now);
        for (Edit edit : alteration.edits()) {
            switch (Kind.of(edit.kind())) {
                case SET -> after.put(edit.key(), edit.value());
                case DELETE -> after.remove(edit.key());
                case APPEND, SUBTRACT -> {
                    // No list setting takes part in cross-key validation.
                }
            }
        }
        return after;
    }

    private Optional<ApiError> invalidEdit(ClusterImage image, ConfigResource resource, Kind kind, Edit edit) {
        Optional<ConfigEntry> key = find(configs.inherited(image, resource), edit.key());
        if (key.isEmpty() || !key.get().key().isList()) {
            Optional<ApiError> unknown =
                    key.isEmpty() ? configs.invalid(resource, edit.key(), edit.value()) : Optional.empty();
            return unknown.or(() -> error(
                    Errors.INVALID_CONFIG,
                    "Can't " + kind + " to key " + edit.key() + " because its type is not LIST."));
        }
        String now = ConfigLocation.of(resource)
                .in(image)
                .getOrDefault(edit.key(), key.get().value());
        String then = kind == Kind.APPEND ? ListEdit.append(now, edit.value()) : ListEdit.subtract(now, edit.value());
        return configs.invalid(resource, edit.key(), then);
    }

    private ConfigChange change(Caller caller, ClusterImage image, Alteration alteration) {
        Map<String, String> inherited = new HashMap<>();
        if (alteration.edits().stream().anyMatch(edit -> edit.kind() >= Kind.APPEND.id())) {
            configs.inherited(image, alteration.resource())
                    .forEach(entry -> inherited.put(entry.name(), entry.value()));
        }
        List<Operation> operations = alteration.edits().stream()
                .map(edit -> new Operation(
                        Kind.of(edit.kind()),
                        edit.key(),
                        edit.value() == null ? "" : edit.value(),
                        inherited.getOrDefault(edit.key(), "")))
                .collect(Collectors.toCollection(ArrayList::new));
        if (setsDeadLetters(alteration)) {
            DeadLetterOwner owner = new DeadLetterOwner(
                    caller.principal(),
                    HexFormat.of().formatHex(caller.remoteAddress().getAddress().getAddress()));
            operations.add(Operation.set(DeadLetterOwner.KEY, owner.toConfigValue()));
        }
        ConfigLocation location = ConfigLocation.of(alteration.resource());
        return new ConfigChange(location.type(), location.name(), alteration.replaceAll(), operations);
    }

    private static Optional<ConfigEntry> find(List<ConfigEntry> entries, String key) {
        return entries.stream().filter(entry -> entry.name().equals(key)).findFirst();
    }
}
