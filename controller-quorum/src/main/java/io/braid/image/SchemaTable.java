package io.braid.image;

import io.braid.image.SchemaRecord.IdsReserved;
import io.braid.image.SchemaRecord.SchemaStored;
import io.braid.image.SchemaRecord.SettingsChanged;
import io.braid.image.SchemaRecord.VersionRemoved;
import io.braid.image.collection.TrieMap;
import io.braid.image.config.Configs;
import io.braid.protocol.message.ByteWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;

/**
 * The contents of the schema registry. Immutable: {@link #apply} assigns only the fields of a new copy. Images share
 * the instance until the registry changes. Lookups include soft-deleted versions, and lists are sorted.
 */
public final class SchemaTable {
    public static final SchemaTable EMPTY = new SchemaTable();

    /** The subject whose settings are the defaults for all subjects. */
    public static final String GLOBAL = "";

    public static final String COMPATIBILITY = "compatibility";
    public static final String MODE = "mode";

    private TrieMap<Integer, SchemaStored> schemas = TrieMap.empty();
    private TrieMap<String, SchemaSubject> subjects = TrieMap.empty();
    private TrieMap<String, SettingsChanged> settings = TrieMap.empty();
    private int nextId = 1;

    // Derived from the fields above. String keys of versions come from key().
    private TrieMap<Uuid, TrieMap<Integer, Integer>> idsByGuid = TrieMap.empty();
    private TrieMap<Uuid, TrieMap<Integer, Integer>> idsByFingerprint = TrieMap.empty();
    private TrieMap<String, TrieMap<Integer, Integer>> idsByReference = TrieMap.empty();
    private TrieMap<Integer, TrieMap<String, SchemaVersion>> usages = TrieMap.empty();
    private TrieMap<String, Long> ownedBytes = TrieMap.empty();
    private long bytes;

    private SchemaTable() {}

    private SchemaTable(SchemaTable from) {
        schemas = from.schemas;
        subjects = from.subjects;
        settings = from.settings;
        nextId = from.nextId;
        idsByGuid = from.idsByGuid;
        idsByFingerprint = from.idsByFingerprint;
        idsByReference = from.idsByReference;
        usages = from.usages;
        ownedBytes = from.ownedBytes;
        bytes = from.bytes;
    }

    public Optional<StoredSchema> byId(int id) {
        return Optional.ofNullable(schemas.get(id)).map(SchemaStored::schema);
    }

    public Optional<StoredSchema> byGuid(Uuid guid) {
        return idsOf(guid).stream().findFirst().flatMap(this::byId);
    }

    /** Returns the schema with the lowest id. Only imports and copies give one schema several ids. */
    public Optional<StoredSchema> byFingerprint(Uuid fingerprint) {
        return ids(idsByFingerprint, fingerprint).stream().findFirst().flatMap(this::byId);
    }

    public List<Integer> idsOf(Uuid guid) {
        return ids(idsByGuid, guid);
    }

    /** Returns the schema of a version in this table. */
    public StoredSchema schemaOf(SchemaVersion version) {
        return schemas.get(version.id()).schema();
    }

    public Optional<SchemaSubject> subject(String name) {
        return Optional.ofNullable(subjects.get(name));
    }

    public List<SchemaSubject> subjects() {
        return subjects.sorted(Comparator.comparing(SchemaSubject::name));
    }

    public Optional<SchemaVersion> version(String subject, int version) {
        return subject(subject).flatMap(found -> found.version(version));
    }

    public Optional<SchemaVersion> version(SchemaReference reference) {
        return version(reference.subject(), reference.version());
    }

    /** Returns the versions that have a schema. */
    public List<SchemaVersion> usages(int id) {
        return TrieMap.nested(usages, id).sorted(SchemaVersion.ORDER);
    }

    public boolean anyUsage(int id, Predicate<SchemaVersion> test) {
        return TrieMap.nested(usages, id).any(test);
    }

    /** Returns the versions whose schemas refer directly to a version, ordered by schema id. */
    public List<SchemaVersion> referrers(String subject, int version) {
        return ids(idsByReference, key(subject, version)).stream()
                .flatMap(id -> usages(id).stream())
                .toList();
    }

    /** Returns the settings of a subject, without the global ones. */
    public Configs settings(String subject) {
        return ownedSettings(subject).map(SettingsChanged::settings).orElse(Configs.EMPTY);
    }

    public Optional<SettingsChanged> ownedSettings(String subject) {
        return Optional.ofNullable(settings.get(subject));
    }

    public List<SettingsChanged> allSettings() {
        return settings.sorted(Comparator.comparing(SettingsChanged::subject));
    }

    /** Returns the compatibility level that applies to a subject. */
    public String compatibility(String subject) {
        return effectiveSettings(subject).getOrDefault(COMPATIBILITY, "BACKWARD");
    }

    /** Returns the mode that applies to a subject. A global READONLY_OVERRIDE takes precedence. */
    public String mode(String subject) {
        String global = settings(GLOBAL).getOrDefault(MODE, "READWRITE");
        return global.equals("READONLY_OVERRIDE") ? global : settings(subject).getOrDefault(MODE, global);
    }

    private Configs effectiveSettings(String subject) {
        return settings(subject).over(settings(GLOBAL));
    }

    /**
     * Returns a hash of all inputs of a compatibility check: the subject's versions and settings, and the referenced
     * versions. Raft entries store the hash, so its definition must not change.
     */
    public long revision(String subject, List<SchemaReference> references) {
        ByteWriter out = new ByteWriter();
        out.writeList(subject(subject).map(SchemaSubject::versions).orElse(List.of()), this::describe);
        references.forEach(reference -> out.writeOptional(version(reference), this::describe));
        effectiveSettings(subject).forEach((key, value) -> {
            out.writeString(key);
            out.writeString(value);
        });
        return UUID.nameUUIDFromBytes(out.toByteArray()).getLeastSignificantBits();
    }

    private void describe(ByteWriter out, SchemaVersion version) {
        out.writeVarint(version.version());
        out.writeVarint(version.id());
        out.writeBoolean(version.deleted());
        out.writeUuid(schemaOf(version).fingerprint());
    }

    /** Returns the lowest id that a registration can still get. Copied schemas may have higher ids. */
    public int nextId() {
        return nextId;
    }

    /** Returns the estimated heap usage. */
    public long bytes() {
        return bytes;
    }

    public long bytesOf(String owner) {
        return Objects.requireNonNullElse(ownedBytes.get(owner), 0L);
    }

    /** Passes the records that build this table from {@link #EMPTY}. */
    public void forEachRecord(Consumer<SchemaRecord> action) {
        if (nextId != EMPTY.nextId) {
            action.accept(new IdsReserved(nextId));
        }
        schemas.sorted(Comparator.comparingInt(stored -> stored.schema().id())).forEach(action);
        subjects().forEach(subject -> subject.versions().forEach(action));
        allSettings().forEach(action);
    }

    public SchemaTable apply(SchemaRecord record) {
        SchemaTable next = new SchemaTable(this);
        if (record instanceof SchemaStored stored) {
            int id = stored.schema().id();
            ImageBuilder.require(schemas.get(id) == null, "free schema id", id);
            next.setSchema(stored, true);
        } else if (record instanceof SchemaVersion version) {
            ImageBuilder.require(schemas.get(version.id()) != null, "schema", version.id());
            version(version.subject(), version.version()).ifPresent(next::removeVersion);
            next.addVersion(version);
        } else if (record instanceof VersionRemoved removed) {
            Optional<SchemaVersion> old = version(removed.subject(), removed.version());
            ImageBuilder.require(old.isPresent(), "schema version", removed);
            next.removeVersion(old.get());
            if (next.usages.get(old.get().id()) == null) {
                next.setSchema(schemas.get(old.get().id()), false);
            }
        } else if (record instanceof SettingsChanged changed) {
            ownedSettings(changed.subject()).ifPresent(old -> next.charge(old.owner(), -Footprint.of(old)));
            next.charge(changed.owner(), Footprint.of(changed));
            next.settings = settings.with(changed.subject(), changed.settings().isEmpty() ? null : changed);
        } else {
            next.nextId = ((IdsReserved) record).nextId();
        }
        return next;
    }

    private void setSchema(SchemaStored stored, boolean present) {
        StoredSchema schema = stored.schema();
        Integer id = schema.id();
        Integer indexed = present ? id : null;
        schemas = schemas.with(id, present ? stored : null);
        idsByGuid = TrieMap.withNested(idsByGuid, schema.guid(), id, indexed);
        idsByFingerprint = TrieMap.withNested(idsByFingerprint, schema.fingerprint(), id, indexed);
        for (SchemaReference to : schema.references()) {
            idsByReference = TrieMap.withNested(idsByReference, key(to.subject(), to.version()), id, indexed);
        }
        charge(stored.owner(), (present ? 1 : -1) * (Footprint.of(schema) + Footprint.ofText(stored.owner())));
    }

    private void addVersion(SchemaVersion version) {
        String name = version.subject();
        SchemaSubject old = subjects.get(name);
        subjects = subjects.with(name, old == null ? new SchemaSubject(List.of(version)) : old.with(version));
        usages = TrieMap.withNested(usages, version.id(), key(name, version.version()), version);
        charge(version.owner(), Footprint.of(version));
    }

    private void removeVersion(SchemaVersion version) {
        String name = version.subject();
        subjects = subjects.with(name, subjects.get(name).without(version.version()));
        usages = TrieMap.withNested(usages, version.id(), key(name, version.version()), null);
        charge(version.owner(), -Footprint.of(version));
    }

    private void charge(String owner, long change) {
        long owned = bytesOf(owner) + change;
        ownedBytes = ownedBytes.with(owner, owned == 0 ? null : owned);
        bytes += change;
    }

    private static String key(String subject, int version) {
        return version + " " + subject;
    }

    private static <K> List<Integer> ids(TrieMap<K, TrieMap<Integer, Integer>> index, K key) {
        return TrieMap.nested(index, key).sorted(Comparator.naturalOrder());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SchemaTable that
                && nextId == that.nextId
                && schemas.sameAs(that.schemas)
                && subjects.sameAs(that.subjects)
                && settings.sameAs(that.settings);
    }

    @Override
    public int hashCode() {
        return nextId;
    }
}
