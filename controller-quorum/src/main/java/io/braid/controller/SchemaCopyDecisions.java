package io.braid.controller;

import static io.braid.controller.SchemaEdit.NOT_PERMITTED;

import io.braid.controller.CommandResult.Item;
import io.braid.controller.SchemaEdit.Rejection;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.image.SchemaRecord;
import io.braid.image.SchemaVersion;
import io.braid.image.StoredSchema;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/** Decides a {@link SchemaChange.Copy}. A copy never replaces a schema or a setting that a local user has stored. */
record SchemaCopyDecisions(SchemaEdit edit, String owner) {

    static CommandResult decide(SchemaChange.Copy change, ClusterImage image, SchemaEdit edit) {
        Optional<MirrorLink> link =
                change.linkId().flatMap(image::mirrorLink).filter(one -> !one.paused() && !one.finished());
        if (link.isPresent()) {
            SchemaIds.avoid(edit.table(), change.sourceNextId()).ifPresent(edit::add);
        } else if (change.linkId().isPresent()) {
            return CommandResult.failed(Errors.POLICY_VIOLATION, "the mirror link is paused, promoted or deleted");
        }
        SchemaCopyDecisions decisions =
                new SchemaCopyDecisions(edit, link.map(MirrorLink::schemaOwner).orElse(""));
        Map<String, Item> failures = new LinkedHashMap<>();
        for (SchemaCopy copy : change.copies()) {
            String subject = copy.subject();
            if (!failures.containsKey(subject)
                    && link.map(one -> one.copiesSubject(subject)).orElse(true)) {
                CommandResult result = edit.attempt(() -> decisions.copy(copy));
                if (!result.ok()) {
                    failures.put(subject, Item.failed(subject, result.error(), result.message()));
                }
            }
        }
        return CommandResult.of(List.copyOf(failures.values()));
    }

    private CommandResult copy(SchemaCopy copy) {
        if (copy.schema().isPresent()) {
            copyVersion(copy, copy.schema().get());
        } else if (edit.table()
                .ownedSettings(copy.subject())
                .map(old -> MirrorLink.isSchemaOwner(old.owner()))
                .orElseGet(() -> edit.versions(copy.subject()).stream()
                        .allMatch(old -> MirrorLink.isSchemaOwner(old.owner())))) {
            edit.add(new SchemaRecord.SettingsChanged(copy.subject(), copy.settings(), owner));
        }
        return CommandResult.done(0);
    }

    private void copyVersion(SchemaCopy copy, StoredSchema schema) {
        SchemaVersion wanted = new SchemaVersion(copy.subject(), copy.version(), schema.id(), copy.deleted(), owner);
        Optional<SchemaVersion> old = edit.table().version(copy.subject(), copy.version());
        if (old.isEmpty() || old.get().id() != schema.id() || !edit.has(schema)) {
            evict(old.stream().toList());
            evict(edit.has(schema) ? List.of() : edit.table().usages(schema.id()));
            edit.addVersion(wanted, schema);
        } else if (MirrorLink.isSchemaOwner(old.get().owner())) {
            edit.add(wanted);
        } else if (old.get().deleted() != copy.deleted()) {
            throw new Rejection(NOT_PERMITTED, SchemaEdit.name(wanted) + " is soft-deleted on only one cluster");
        }
        if (!SchemaCopy.referencedIn(edit.table(), schema).equals(copy.referenced())) {
            throw new Rejection(
                    NOT_PERMITTED, SchemaEdit.name(wanted) + " refers to a version that has another schema here");
        }
    }

    /** Removes this link's versions whose numbers or ids the source has reused, along with their referrers. */
    private void evict(List<SchemaVersion> outdated) {
        Deque<SchemaVersion> pending = new ArrayDeque<>(outdated);
        while (!pending.isEmpty()) {
            SchemaVersion old = pending.remove();
            if (owner.isEmpty() || !old.owner().equals(owner)) {
                throw new Rejection(
                        NOT_PERMITTED,
                        "the local schema " + old.id() + " conflicts with it; delete " + SchemaEdit.name(old)
                                + " permanently");
            }
            if (edit.table().version(old.subject(), old.version()).isPresent()) {
                pending.addAll(edit.table().referrers(old.subject(), old.version()));
                edit.add(new SchemaRecord.VersionRemoved(old.subject(), old.version()));
            }
        }
    }
}
