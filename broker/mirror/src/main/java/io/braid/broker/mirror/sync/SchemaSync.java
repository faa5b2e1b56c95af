package io.braid.broker.mirror.sync;

import io.braid.broker.config.key.RecordPart;
import io.braid.broker.feed.SchemasRequest;
import io.braid.broker.feed.SchemasResponse;
import io.braid.broker.mirror.sync.SyncNote.Kind;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.SchemaChange;
import io.braid.controller.SchemaCopy;
import io.braid.controller.SchemaIds;
import io.braid.controller.SchemaQuota;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.image.SchemaTable;
import io.braid.image.config.Configs;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Copies the schemas of a Braid source with their ids. After a change in either registry, it lists the source's versions,
 * and reads texts only for the pages that differ. Owned by the sync thread; blocks.
 */
final class SchemaSync {
    /** A pass copies at least one more level of references. The next round continues after this many. */
    private static final int MAX_PASSES = 5;

    /** The interval of listings without a change, which follow new permissions and free memory. */
    private static final long RELIST_MS = 60_000;

    private static final String DENIED =
            "not copied, because the source denies its change feeds; at the source, grant the"
                    + " link DESCRIBE on the cluster, and DESCRIBE and DESCRIBE_CONFIGS on its entire prefixes";

    /** The local state on which the outcome of a pass depends. */
    private record Inputs(SchemaTable table, MirrorLink link, List<String> subjects) {}

    private final LocalLink local;
    private final SchemaQuota quota;
    private SyncNotes notes = new SyncNotes();
    private Inputs listed;
    private long listedStamp;
    private long listedMs;

    SchemaSync(LocalLink local, SchemaQuota quota) {
        this.local = local;
        this.quota = quota;
    }

    SyncNotes notes() {
        return notes;
    }

    void run(SourceCatalog source) {
        for (int i = 0; i < MAX_PASSES; i++) {
            Inputs inputs = inputs();
            boolean known = inputs.equals(listed) && local.runtime().monotonicMs() - listedMs < RELIST_MS;
            new Pass(source, inputs).run(known ? listedStamp : 0);
            if (inputs.table().equals(local.image().schemas())) {
                return;
            }
        }
    }

    private Inputs inputs() {
        ClusterImage image = local.image();
        MirrorLink link = local.in(image);
        Set<String> subjects = new TreeSet<>();
        Consumer<Map<String, String>> collect = settings -> {
            for (RecordPart part : RecordPart.values()) {
                part.configuredSubject(settings).ifPresent(subjects::add);
            }
        };
        if (!link.prefixes().isEmpty()) {
            link.prefixes().forEach(prefix -> collect.accept(image.prefixRules().settings(prefix, Configs.EMPTY)));
            image.prefixRules()
                    .forEach(rule -> collect.accept(link.matches(rule.prefix()) ? rule.settings() : Map.of()));
            image.forEachTopicShape(shape -> collect.accept(link.created(shape) ? shape.configs() : Map.of()));
        }
        return new Inputs(image.schemas(), link, List.copyOf(subjects));
    }

    /** One comparison with the source. */
    private final class Pass {
        private final SourceCatalog source;
        private final Inputs inputs;
        private final SyncNotes found = new SyncNotes();
        private Set<String> failed = Set.of();
        private int sourceNextId;

        Pass(SourceCatalog source, Inputs inputs) {
            this.source = source;
            this.inputs = inputs;
        }

        void run(long knownStamp) {
            SchemaCopy after = SchemaCopy.position("", -1);
            SchemasResponse first = request(after, knownStamp, false).orElse(null);
            if (first == null) {
                if (source.deniesSchemas()
                        || inputs.table().bytesOf(inputs.link().schemaOwner()) > 0) {
                    found.addGap(Kind.SCHEMA, "", DENIED, "");
                }
                notes = found;
                listed = null;
                return;
            }
            if (first.stamp() == knownStamp) {
                return;
            }
            sourceNextId = first.nextId();
            copyPages(after, first);
            if (first.otherSubjects() > 0) {
                found.add(
                        Kind.SCHEMA,
                        "",
                        "subjects outside the link's prefixes are not copied (" + first.otherSubjects()
                                + "); if copied records use them, add their prefixes to the link",
                        "");
            }
            notes = found;
            listed = inputs;
            listedStamp = first.stamp();
            listedMs = local.runtime().monotonicMs();
        }

        private void copyPages(SchemaCopy start, SchemasResponse first) {
            if (SchemaIds.avoid(inputs.table(), sourceNextId).isPresent()) {
                submit(List.of());
            }
            Set<SchemaCopy> vanished = deletionsOfOwnCopies();
            SchemaCopy after = start;
            for (SchemasResponse page = first; ; page = page(after, false)) {
                if (page.copies().stream().anyMatch(this::differs)) {
                    page = page(after, true);
                    submit(page.copies().stream().filter(this::differs).toList());
                }
                page.copies().forEach(vanished::remove);
                if (!page.more()) {
                    break;
                }
                SchemaCopy last = page.copies().isEmpty()
                        ? after
                        : page.copies().get(page.copies().size() - 1);
                if (SchemaCopy.ORDER.compare(last, after) <= 0) {
                    throw new SyncException("the source returned the pages of its schemas out of order");
                }
                after = last;
            }
            SchemaTable now = local.image().schemas();
            vanished.removeIf(copy -> copy.schema().isPresent()
                    && now.version(copy.subject(), copy.version()).isEmpty());
            for (Iterator<SchemaCopy> each =
                            vanished.stream().filter(this::differs).iterator();
                    each.hasNext(); ) {
                submit(SchemaCopy.nextPage(each));
            }
        }

        /** Versions that vanish at the source are only soft-deleted, because stopped copies may still have their records. */
        private Set<SchemaCopy> deletionsOfOwnCopies() {
            String owner = inputs.link().schemaOwner();
            Set<SchemaCopy> deletions = new TreeSet<>(SchemaCopy.ORDER);
            inputs.table().subjects().stream()
                    .flatMap(subject -> subject.live().stream())
                    .filter(version -> version.owner().equals(owner))
                    .forEach(version ->
                            deletions.add(SchemaCopy.of(inputs.table(), version).softDeleted()));
            inputs.table().allSettings().stream()
                    .filter(settings -> settings.owner().equals(owner))
                    .forEach(settings -> deletions.add(SchemaCopy.of(settings.subject(), Configs.EMPTY)));
            return deletions;
        }

        private boolean differs(SchemaCopy copy) {
            ClusterImage image = local.image();
            SchemaTable table = image.schemas();
            if (failed.contains(copy.subject()) || !inputs.link().copiesSubject(copy.subject())) {
                return false;
            }
            if (copy.schema().isEmpty()) {
                return !table.settings(copy.subject()).equals(copy.settings());
            }
            return table.version(copy.subject(), copy.version())
                    .filter(version -> !isAbandoned(version.owner(), image))
                    .filter(version ->
                            SchemaCopy.of(table, version).withoutText().equals(copy.withoutText()))
                    .isEmpty();
        }

        /** Returns whether the owner is a link that has ended, whose equal copies this link takes over. */
        private boolean isAbandoned(String owner, ClusterImage image) {
            return MirrorLink.isSchemaOwner(owner)
                    && image.mirrorLinks().stream()
                            .noneMatch(link -> link.schemaOwner().equals(owner) && !link.finished());
        }

        private void submit(List<SchemaCopy> copies) {
            CommandResult result = local.submit(new Command.AlterSchemas(
                    new SchemaChange.Copy(Optional.of(local.id()), sourceNextId, copies), quota));
            // Only the last subject can continue on the next page, so earlier failures need no memory.
            failed = new HashSet<>();
            if (!result.ok()) {
                copies.forEach(copy -> failed.add(copy.subject()));
                found.addGap(Kind.SCHEMA, "", "not copied: " + result.message(), "");
            }
            for (CommandResult.Item item : result.items()) {
                failed.add(item.name());
                found.addGap(Kind.SCHEMA, item.name(), "not copied: " + item.message(), "");
            }
            copies.stream()
                    .filter(copy -> copy.schema().isEmpty() && differs(copy))
                    .forEach(copy -> found.add(
                            Kind.SCHEMA,
                            copy.subject(),
                            "this cluster keeps its own settings instead of " + copy.settings(),
                            ""));
        }

        private SchemasResponse page(SchemaCopy after, boolean texts) {
            return request(after, 0, texts)
                    .orElseThrow(() -> new SyncException("the source has stopped listing its schemas"));
        }

        private Optional<SchemasResponse> request(SchemaCopy after, long knownStamp, boolean texts) {
            return source.schemas(broker -> new SchemasRequest(
                    broker,
                    inputs.link().prefixes(),
                    inputs.subjects(),
                    after.subject(),
                    after.version(),
                    knownStamp,
                    texts));
        }
    }
}
