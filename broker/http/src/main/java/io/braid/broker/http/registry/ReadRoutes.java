package io.braid.broker.http.registry;

import io.braid.broker.config.key.RecordPart;
import io.braid.broker.schema.registry.RegistryException;
import io.braid.broker.schema.registry.Subjects;
import io.braid.image.SchemaRecord;
import io.braid.image.SchemaSubject;
import io.braid.image.SchemaTable;
import io.braid.image.SchemaVersion;
import io.braid.image.StoredSchema;
import io.braid.protocol.json.Fields;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reads schemas, subjects and versions. Lists omit the entries that the caller may not read. Stateless. */
final class ReadRoutes {
    private ReadRoutes() {}

    static Stream<String> subjects(RegistryCall call) {
        if (call.query().flag("configuredOnly")) {
            return call.page(configured(call));
        }
        return call.page(matching(call)
                .filter(subject -> call.lists(subject.latest().isEmpty()))
                .map(SchemaSubject::name));
    }

    /** Starts with the global scope, by which an import recognizes that the registry supports this listing. */
    private static Stream<String> configured(RegistryCall call) {
        return Stream.concat(
                Stream.of(SchemaTable.GLOBAL),
                call.table().allSettings().stream()
                        .map(SchemaRecord.SettingsChanged::subject)
                        .filter(name -> !name.equals(SchemaTable.GLOBAL))
                        .filter(selection(call))
                        .sorted());
    }

    static Stream<Fields> schemas(RegistryCall call) {
        boolean latestOnly = call.query().flag("latestOnly");
        return call.page(matching(call).flatMap(subject -> {
                    List<SchemaVersion> versions = call.withDeleted() ? subject.versions() : subject.live();
                    return versions.stream().skip(latestOnly ? Math.max(0, versions.size() - 1) : 0);
                }))
                .map(version -> SchemaJson.write(call.table(), version));
    }

    private static Stream<SchemaSubject> matching(RegistryCall call) {
        Predicate<String> selected = selection(call);
        return call.table().subjects().stream().filter(subject -> selected.test(subject.name()));
    }

    private static Predicate<String> selection(RegistryCall call) {
        // Clients name all contexts as ":*:", and the default context as ":.:".
        String prefix = call.query().text("subjectPrefix", "").replaceFirst("^:[*.]:", "");
        return subject -> subject.startsWith(prefix) && call.access().mayRead(subject);
    }

    static CompletableFuture<Fields> byId(RegistryCall call) {
        Fields schema = SchemaJson.write(schema(call))
                .withIf(call.query().flag("fetchMaxId"), "maxId", call.table().nextId() - 1);
        return SchemaJson.formatted(call, call.table(), schema);
    }

    static Stream<SchemaVersion> usages(RegistryCall call) {
        return call.table().usages(schema(call).id()).stream()
                .filter(version ->
                        call.lists(version.deleted()) && call.access().mayRead(version.subject()));
    }

    private static StoredSchema schema(RegistryCall call) {
        String name = call.path("id").or(() -> call.path("guid")).orElseThrow();
        List<Integer> ids = call.path("id").isPresent()
                ? RegistryCall.number(name).stream().toList()
                : SchemaJson.guid(name).map(call.table()::idsOf).orElse(List.of());
        StoredSchema schema = ids.stream()
                .max(Comparator.comparing(call.access()::mayReadSchema))
                .flatMap(call.table()::byId)
                .orElseThrow(() ->
                        new RegistryException(RegistryException.SCHEMA_NOT_FOUND, "Schema " + name + " not found"));
        call.access().requireReadSchema(schema.id());
        return schema;
    }

    static Stream<Integer> versions(RegistryCall call) {
        String subject = Subjects.resolveUnlessStored(call.image(), call.subject());
        call.access().requireRead(subject, List.of());
        return call.page(Subjects.existingVersions(call.table(), subject, call.withDeleted()).stream()
                .filter(version -> call.lists(version.deleted()))
                .map(SchemaVersion::version));
    }

    static CompletableFuture<Fields> version(RegistryCall call) {
        return SchemaJson.formatted(
                call, call.table(), SchemaJson.write(call.table(), named(call, call.withDeleted())));
    }

    static Stream<Integer> referrers(RegistryCall call) {
        SchemaVersion version = named(call, call.version() != Subjects.LATEST);
        return call.page(call.table().referrers(version.subject(), version.version()).stream()
                .filter(referrer -> call.lists(referrer.deleted()))
                .map(SchemaVersion::id)
                .distinct()
                .sorted());
    }

    private static SchemaVersion named(RegistryCall call, boolean withDeleted) {
        int number = call.version();
        String subject = number == Subjects.LATEST
                ? Subjects.resolve(call.image(), call.subject())
                : Subjects.resolveUnlessStored(call.image(), call.subject());
        call.access()
                .requireRead(
                        subject, call.table().version(subject, number).stream().toList());
        return Subjects.select(Subjects.existingVersions(call.table(), subject, withDeleted), number);
    }

    /** Lists the subjects that a topic's settings name. Serializers use the default subject if the list is empty. */
    static Stream<Fields> associations(RegistryCall call) {
        String topic = call.path("topic").orElseThrow();
        String types = call.query().text("associationType", "key,value");
        return call.page(Stream.of(RecordPart.values())
                .filter(part -> types.contains(part.label()) && call.access().mayRead(part.defaultSubject(topic)))
                .flatMap(part -> part.configuredSubject(call.image(), topic).stream()
                        .map(subject -> Fields.of("subject", subject)
                                .with("resourceName", topic)
                                .with("resourceNamespace", call.image().clusterId())
                                .with("resourceId", call.image().clusterId() + ":" + topic)
                                .with("resourceType", "topic")
                                .with("associationType", part.label())
                                .with("lifecycle", "WEAK")
                                .with("frozen", false))));
    }
}
