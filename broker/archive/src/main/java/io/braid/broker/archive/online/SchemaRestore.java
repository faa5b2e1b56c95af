package io.braid.broker.archive.online;

import io.braid.broker.config.MemoryPlan;
import io.braid.broker.config.key.RecordPart;
import io.braid.broker.config.value.SubjectStrategy;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.SchemaChange;
import io.braid.controller.SchemaCopy;
import io.braid.image.SchemaSubject;
import io.braid.image.SchemaTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;

/** Restores the permanently deleted schemas of a restore's topics, so that consumers can decode the records. Blocks. */
record SchemaRestore(RestoreNode node, TopicSelection selection) {

    /** Returns a description of each subject that stays incomplete. */
    List<String> run() throws IOException {
        SchemaTable saved = selection.saved().schemas();
        Set<SchemaCopy> wanted = saved.bytes() == 0 ? Set.of() : SchemaCopy.select(saved, subjects()::contains);
        List<String> omissions = new ArrayList<>();
        List<SchemaCopy> missing = missing(wanted);
        // Each pass restores at least one more level of references.
        for (int before = Integer.MAX_VALUE; missing.size() < before; missing = missing(wanted)) {
            before = missing.size();
            omissions.clear();
            for (Iterator<SchemaCopy> each = missing.iterator(); each.hasNext(); ) {
                submit(SchemaCopy.nextPage(each), omissions);
            }
        }
        return omissions;
    }

    private Set<String> subjects() {
        Set<String> subjects = new HashSet<>();
        NavigableSet<String> ofRecords = selection.saved().schemas().subjects().stream()
                .map(SchemaSubject::name)
                .filter(name -> !SubjectStrategy.isTopicSubject(name))
                .collect(Collectors.toCollection(TreeSet::new));
        selection.sources().filter(source -> !selection.skips(source)).forEach(source -> {
            Map<String, String> settings = selection.saved().settings(source);
            for (RecordPart part : RecordPart.values()) {
                String own = part.configuredSubject(settings).orElseGet(() -> part.defaultSubject(source.name()));
                selection.saved().schemas().subject(own).ifPresent(subject -> subjects.add(own));
                if (part.strategy(settings) != SubjectStrategy.TOPIC_NAME) {
                    String prefix = part.strategy(settings) == SubjectStrategy.RECORD_NAME ? "" : source.name() + "-";
                    Set<String> used = ofRecords.subSet(prefix, prefix + Character.MAX_VALUE);
                    subjects.addAll(used);
                    used.clear(); // later topics need not add them again
                }
            }
        });
        return subjects;
    }

    /** A subject that is in use gets only soft-deleted versions, which affect neither compatibility nor validation. */
    private List<SchemaCopy> missing(Set<SchemaCopy> wanted) {
        SchemaTable now = node.image().schemas();
        return wanted.stream()
                .filter(copy -> copy.schema()
                        .map(schema -> now.version(copy.subject(), copy.version())
                                        .isEmpty()
                                || now.byId(schema.id())
                                        .filter(same -> same.fingerprint().equals(schema.fingerprint()))
                                        .isEmpty())
                        .orElseGet(() -> now.subject(copy.subject()).isEmpty()
                                && now.settings(copy.subject()).isEmpty()))
                .map(copy -> selection
                                .live()
                                .schemas()
                                .subject(copy.subject())
                                .flatMap(SchemaSubject::latest)
                                .isPresent()
                        ? copy.softDeleted()
                        : copy)
                .toList();
    }

    private void submit(List<SchemaCopy> page, List<String> omissions) throws IOException {
        CommandResult result = RestoreNode.await(node.metadata()
                .submit(new Command.AlterSchemas(
                        new SchemaChange.Copy(Optional.empty(), 0, page),
                        MemoryPlan.schemaQuota(node.config().values(), ""))));
        if (result.error() == Errors.POLICY_VIOLATION) {
            omissions.add("some schemas were not restored: " + result.message());
        } else if (!result.ok()) {
            throw result.error().exception(result.message());
        }
        result.items()
                .forEach(item -> omissions.add("the subject " + item.name() + " was not restored: " + item.message()));
    }
}
