package io.braid.broker.http.registry;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.braid.broker.schema.registry.Compatibility;
import io.braid.broker.schema.registry.RegistryException;
import io.braid.broker.schema.registry.Subjects;
import io.braid.controller.SchemaChange;
import io.braid.image.SchemaTable;
import io.braid.image.config.Configs;
import io.braid.protocol.json.Fields;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;

/** Reads and changes the configuration and the mode of a subject, or of the entire registry. Stateless. */
final class SettingRoutes {
    private static final String NORMALIZE = "normalize";
    private static final List<String> MODES = List.of("READWRITE", "READONLY", "READONLY_OVERRIDE", "IMPORT");
    private static final List<String> LEVELS =
            Stream.of(Compatibility.values()).map(Enum::name).toList();

    /** Settings of other registries, which must not be ignored silently. */
    private static final List<String> UNSUPPORTED = List.of(
            "alias",
            "aliasForDeks",
            "compatibilityGroup",
            "defaultMetadata",
            "overrideMetadata",
            "defaultRuleSet",
            "overrideRuleSet");

    /** Settings of other registries, each with the only value that describes this registry. */
    private static final Map<String, String> FIXED = new TreeMap<>(Map.of(
            "compatibilityPolicy",
            "STRICT",
            "validateFields",
            "false",
            "validateRules",
            "false",
            "validateNewSchemas",
            "true"));

    private SettingRoutes() {}

    static boolean normalizes(SchemaTable table, String subject) {
        return Boolean.parseBoolean(
                table.settings(subject).over(table.settings(SchemaTable.GLOBAL)).get(NORMALIZE));
    }

    static Fields config(RegistryCall call) {
        return config(call, readable(call), RegistryException.NO_SUBJECT_CONFIG);
    }

    private static Fields config(RegistryCall call, String subject, int missingCode) {
        requireOwn(call, subject, missingCode, SchemaTable.COMPATIBILITY, NORMALIZE);
        return Fields.of("compatibilityLevel", call.table().compatibility(subject))
                .withIf(normalizes(call.table(), subject), NORMALIZE, true);
    }

    static CompletableFuture<?> setConfig(RegistryCall call) {
        authorizeChange(call);
        return call.withBody(body -> {
            for (String key : UNSUPPORTED) {
                if (!body.path(key).isEmpty() || !body.path(key).asText("").isEmpty()) {
                    throw new RegistryException(
                            RegistryException.NOT_PERMITTED, "this registry does not support the setting " + key);
                }
            }
            FIXED.forEach((key, value) -> {
                if (body.hasNonNull(key) && !body.get(key).asText().equalsIgnoreCase(value)) {
                    throw new RegistryException(
                            RegistryException.NOT_PERMITTED,
                            "this registry does not support %s=%s; omit the setting, or use %s"
                                    .formatted(key, body.get(key), value));
                }
            });
            Fields settings = new Fields();
            if (body.hasNonNull(NORMALIZE)) {
                String value =
                        choice(body, NORMALIZE, List.of("true", "false"), RegistryException.NOT_PERMITTED, NORMALIZE);
                settings.put(NORMALIZE, Boolean.valueOf(value));
            }
            if ((settings.isEmpty() && FIXED.keySet().stream().noneMatch(body::hasNonNull))
                    || body.hasNonNull("compatibility")) {
                settings.put(
                        SchemaTable.COMPATIBILITY,
                        choice(
                                body,
                                "compatibility",
                                LEVELS,
                                RegistryException.INVALID_COMPATIBILITY,
                                "compatibility level"));
            }
            rejectAlias(call);
            return change(call, settings, settings);
        });
    }

    static CompletableFuture<?> deleteConfig(RegistryCall call) {
        authorizeChange(call);
        Fields before = config(call, call.subject(), RegistryException.SUBJECT_NOT_FOUND);
        return change(call, Map.of(SchemaTable.COMPATIBILITY, "", NORMALIZE, ""), before);
    }

    static Fields mode(RegistryCall call) {
        return mode(call, readable(call), RegistryException.NO_SUBJECT_MODE);
    }

    private static Fields mode(RegistryCall call, String subject, int missingCode) {
        requireOwn(call, subject, missingCode, SchemaTable.MODE);
        return Fields.of("mode", call.table().mode(subject));
    }

    static CompletableFuture<?> setMode(RegistryCall call) {
        authorizeChange(call);
        return call.withBody(body -> {
            String mode = choice(body, "mode", MODES, RegistryException.INVALID_MODE, "mode");
            if (!mode.equals("IMPORT")) { // an import keeps the names of its subjects
                rejectAlias(call);
            }
            return change(call, Map.of(SchemaTable.MODE, mode), Fields.of("mode", mode));
        });
    }

    static CompletableFuture<?> deleteMode(RegistryCall call) {
        authorizeChange(call);
        return change(
                call, Map.of(SchemaTable.MODE, ""), mode(call, call.subject(), RegistryException.SUBJECT_NOT_FOUND));
    }

    private static String choice(ObjectNode body, String field, List<String> choices, int code, String label) {
        return choices.stream()
                .filter(body.path(field).asText()::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(() -> new RegistryException(
                        code, "Invalid %s %s; set %s to one of %s".formatted(label, body.get(field), field, choices)));
    }

    private static String readable(RegistryCall call) {
        String subject = Subjects.resolveUnlessStored(call.image(), call.subject());
        if (!subject.equals(SchemaTable.GLOBAL)) {
            call.access().requireRead(subject, List.of());
        }
        return subject;
    }

    private static void requireOwn(RegistryCall call, String subject, int code, String... keys) {
        if (!subject.equals(SchemaTable.GLOBAL)
                && !call.query().flag("defaultToGlobal")
                && Stream.of(keys).noneMatch(call.table().settings(subject)::containsKey)) {
            throw new RegistryException(
                    code, "Subject '" + subject + "' does not have subject-level " + keys[0] + " configured");
        }
    }

    private static void rejectAlias(RegistryCall call) {
        String target = Subjects.resolveUnlessStored(call.image(), call.subject());
        if (!target.equals(call.subject())) {
            throw new RegistryException(
                    RegistryException.NOT_PERMITTED,
                    call.subject() + " is an alias; change the shared subject " + target + " instead");
        }
    }

    private static void authorizeChange(RegistryCall call) {
        if (call.subject().equals(SchemaTable.GLOBAL)) {
            call.access().requireOnCluster(AclOperation.ALTER_CONFIGS);
        } else {
            call.access().requireChange(AclOperation.ALTER_CONFIGS, call.subject());
        }
    }

    private static CompletableFuture<Fields> change(RegistryCall call, Map<String, ?> settings, Fields response) {
        Map<String, String> texts = new TreeMap<>();
        settings.forEach((key, value) -> texts.put(key, value.toString()));
        call.audit("AlterSchemaSettings", call.path("subject").orElse("(global)") + " " + texts);
        SchemaChange change = new SchemaChange.Configure(
                call.subject(), Configs.of(texts), call.query().flag("force"));
        return call.registry().change(call.user(), change).thenApply(result -> response);
    }
}
