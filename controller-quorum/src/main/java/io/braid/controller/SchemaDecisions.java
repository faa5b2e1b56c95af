package io.braid.controller;

import static io.braid.controller.SchemaEdit.NOT_PERMITTED;

import io.braid.controller.SchemaEdit.Rejection;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.image.SchemaRecord;
import io.braid.image.SchemaSubject;
import io.braid.image.SchemaTable;
import io.braid.image.SchemaVersion;
import io.braid.image.StoredSchema;
import io.braid.image.config.Configs;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Decides one change to the schema registry. The broker authorizes it, and checks compatibility, beforehand. */
final class SchemaDecisions {
    private static final String IMPORT = "IMPORT";

    private final List<MirrorLink> links;
    private final SchemaTable before;
    private final SchemaEdit edit;
    private final String owner;

    private SchemaDecisions(ClusterImage image, SchemaQuota quota) {
        links = image.mirrorLinks();
        before = image.schemas();
        edit = new SchemaEdit(before, quota);
        owner = quota.owner();
    }

    static Decision decide(Command.AlterSchemas command, ClusterImage image) {
        SchemaDecisions decisions = new SchemaDecisions(image, command.quota());
        SchemaEdit edit = decisions.edit;
        return edit.decision(
                command.change() instanceof SchemaChange.Copy copy
                        ? SchemaCopyDecisions.decide(copy, image, edit)
                        : edit.attempt(() -> decisions.run(command.change())));
    }

    private CommandResult run(SchemaChange change) {
        if (change instanceof SchemaChange.Register register) {
            return CommandResult.done(register(register));
        } else if (change instanceof SchemaChange.Import imported) {
            return CommandResult.done(importVersion(imported));
        } else if (change instanceof SchemaChange.Delete delete) {
            return delete(delete, false);
        } else if (change instanceof SchemaChange.ForceDelete forced) {
            return delete(new SchemaChange.Delete(forced.subject(), forced.version(), false), true);
        }
        return configure((SchemaChange.Configure) change);
    }

    private int register(SchemaChange.Register change) {
        String subject = change.subject();
        Uuid fingerprint = change.schema().fingerprint();
        for (SchemaVersion old : edit.versions(subject)) {
            if (!old.deleted() && before.schemaOf(old).fingerprint().equals(fingerprint)) {
                return old.id();
            }
        }
        requireAppendable(subject, "READWRITE", change.revision(), change.schema());
        StoredSchema schema = before.byFingerprint(fingerprint)
                .orElseGet(() -> change.schema().withId(allocateId()));
        edit.addVersion(new SchemaVersion(subject, nextVersion(subject), schema.id(), false, owner), schema);
        return schema.id();
    }

    private int allocateId() {
        for (int id = before.nextId(); id < Integer.MAX_VALUE; id++) {
            if (before.byId(id).isEmpty()) {
                edit.add(new SchemaRecord.IdsReserved(id + 1));
                return id;
            }
        }
        throw SchemaEdit.overLimit("the registry has assigned all schema ids; import the schema with an unused id");
    }

    private int importVersion(SchemaChange.Import change) {
        String subject = change.subject();
        int id = change.schema().id();
        Optional<SchemaVersion> same = edit.versions(subject).stream()
                .filter(old -> change.version() == 0 ? !old.deleted() : old.version() == change.version())
                .filter(old -> old.id() == id && edit.has(change.schema()))
                .findFirst();
        if (same.isPresent() && same.get().deleted() == change.deleted()) {
            return id;
        }
        requireAppendable(subject, IMPORT, change.revision(), change.schema());
        if (same.isPresent()) {
            edit.add(new SchemaVersion(subject, same.get().version(), id, change.deleted(), owner));
        } else {
            int number = change.version() == 0 ? nextVersion(subject) : change.version();
            edit.addVersion(new SchemaVersion(subject, number, id, change.deleted(), owner), change.schema());
        }
        SchemaIds.reserve(before, id + 1L).ifPresent(edit::add);
        return id;
    }

    private int nextVersion(String subject) {
        List<SchemaVersion> versions = edit.versions(subject);
        return versions.isEmpty() ? 1 : versions.get(versions.size() - 1).version() + 1;
    }

    private void requireAppendable(String subject, String mode, long revision, StoredSchema schema) {
        requireMode(subject, before.mode(subject).equals(mode), mode);
        requireLocal(subject);
        if (revision != before.revision(subject, schema.references())) {
            throw new Rejection(Errors.INVALID_UPDATE_VERSION, 0, "the subject " + subject + " has changed; try again");
        }
    }

    private CommandResult delete(SchemaChange.Delete change, boolean forced) {
        String subject = change.subject();
        requireWritable(subject);
        if (!change.permanent()) {
            requireLocal(subject);
        }
        List<SchemaVersion> deleted = select(change);
        Set<SchemaVersion> together = Set.copyOf(deleted);
        for (SchemaVersion version : deleted) {
            for (SchemaVersion referrer : before.referrers(subject, version.version())) {
                if (!forced && (change.permanent() || !referrer.deleted()) && !together.contains(referrer)) {
                    throw new Rejection(
                            SchemaEdit.REFERENCED,
                            "the schema " + referrer.id() + " refers to " + SchemaEdit.name(version)
                                    + "; first delete that schema"
                                    + (change.permanent() ? " permanently" : ", or force the deletion"));
                }
            }
            edit.add(
                    change.permanent()
                            ? new SchemaRecord.VersionRemoved(subject, version.version())
                            : version.softDeleted());
        }
        // An import soft-deletes versions as it proceeds, and must keep the subject's mode.
        boolean ended = change.permanent()
                ? edit.versions(subject).isEmpty()
                : edit.versions(subject).stream().allMatch(SchemaVersion::deleted)
                        && !before.mode(subject).equals(IMPORT);
        if (ended) {
            store(subject, Configs.EMPTY);
        }
        return CommandResult.of(deleted.stream()
                .map(version -> CommandResult.Item.done(Integer.toString(version.version()), Uuid.ZERO_UUID))
                .toList());
    }

    private List<SchemaVersion> select(SchemaChange.Delete change) {
        String subjectName = "the subject " + change.subject();
        SchemaSubject subject = before.subject(change.subject())
                .orElseThrow(() -> new Rejection(SchemaEdit.NO_SUBJECT, subjectName + " does not exist"));
        boolean all = change.version() == SchemaChange.Delete.ALL;
        String name = all ? subjectName : SchemaEdit.name(change.subject(), change.version());
        List<SchemaVersion> named = all
                ? subject.versions()
                : subject.version(change.version()).stream().toList();
        List<SchemaVersion> live =
                named.stream().filter(version -> !version.deleted()).toList();
        if (named.isEmpty()) {
            throw new Rejection(SchemaEdit.NO_VERSION, name + " does not exist");
        } else if (change.permanent() && !live.isEmpty()) {
            throw new Rejection(
                    all ? SchemaEdit.SUBJECT_NOT_SOFT_DELETED : SchemaEdit.VERSION_NOT_SOFT_DELETED,
                    name + " is not soft-deleted; soft-delete it first");
        } else if (!change.permanent() && live.isEmpty()) {
            throw new Rejection(
                    all ? SchemaEdit.SUBJECT_SOFT_DELETED : SchemaEdit.VERSION_SOFT_DELETED,
                    name + " is already soft-deleted; to remove it, delete it permanently");
        }
        return change.permanent() ? named : live;
    }

    private CommandResult configure(SchemaChange.Configure change) {
        String subject = change.subject();
        boolean global = subject.equals(SchemaTable.GLOBAL);
        if (!global) {
            SchemaEdit.requireName(subject);
        }
        if (!change.settings().keySet().stream().allMatch(SchemaTable.MODE::equals)) {
            requireWritable(subject);
        }
        if (IMPORT.equals(change.settings().get(SchemaTable.MODE))
                && !before.mode(subject).equals(IMPORT)
                && !change.force()
                && (global ? before.subjects().stream() : before.subject(subject).stream())
                        .anyMatch(each -> each.latest().isPresent())) {
            throw new Rejection(NOT_PERMITTED, describe(subject) + " has schemas; to import anyway, force the mode");
        }
        Map<String, String> settings = new TreeMap<>(change.settings().over(before.settings(subject)));
        settings.values().removeIf(String::isEmpty);
        store(subject, Configs.of(settings));
        return CommandResult.done(0);
    }

    private void store(String subject, Configs settings) {
        if (!settings.equals(before.settings(subject))) {
            edit.add(new SchemaRecord.SettingsChanged(subject, settings, owner));
        }
    }

    private void requireWritable(String subject) {
        requireMode(subject, !before.mode(subject).startsWith("READONLY"), "READWRITE");
    }

    private void requireMode(String subject, boolean allowed, String needed) {
        if (!allowed) {
            throw new Rejection(
                    NOT_PERMITTED,
                    describe(subject) + " has the mode " + before.mode(subject) + "; set the mode " + needed
                            + " first");
        }
    }

    /** Rejects a change that would conflict with the next version from a link's source. */
    private void requireLocal(String subject) {
        for (MirrorLink link : links) {
            if (link.copiesSubject(subject)
                    && edit.versions(subject).stream().map(SchemaVersion::owner).anyMatch(link.schemaOwner()::equals)) {
                throw new Rejection(
                        NOT_PERMITTED,
                        "the mirror link " + link.name() + " copies the subject " + subject
                                + "; change it at the source, or first run braid mirror promote " + link.name());
            }
        }
    }

    private static String describe(String subject) {
        return subject.equals(SchemaTable.GLOBAL) ? "the registry" : "the subject " + subject;
    }
}
