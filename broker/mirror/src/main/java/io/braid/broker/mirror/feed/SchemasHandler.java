package io.braid.broker.mirror.feed;

import io.braid.broker.access.Caller;
import io.braid.broker.feed.SchemasRequest;
import io.braid.broker.feed.SchemasResponse;
import io.braid.broker.schema.registry.SubjectAccess;
import io.braid.controller.SchemaCopy;
import io.braid.image.ClusterImage;
import io.braid.image.SchemaSubject;
import io.braid.image.SchemaTable;
import io.braid.image.config.Configs;
import java.lang.ref.WeakReference;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;

/** Handles ListSchemasPage. Thread-safe. */
final class SchemasHandler extends FeedHandler<SchemasRequest, SchemasResponse> {
    private WeakReference<SchemaTable> stamped = new WeakReference<>(null);
    private long lastStamp;

    SchemasHandler(FeedHandlers node) {
        super(node, AclOperation.DESCRIBE, SchemasResponse::new);
    }

    @Override
    CompletableFuture<SchemasResponse> respond(Caller caller, SchemasRequest request, Prefixes prefixes) {
        ClusterImage image = node.metadata().image();
        SchemaTable table = image.schemas();
        long stamp = stampOf(table);
        if (stamp == request.knownStamp()) {
            return CompletableFuture.completedFuture(new SchemasResponse(stamp, table.nextId(), 0, List.of(), false));
        }
        SubjectAccess access = new SubjectAccess(node.authorizer(), caller, image);
        Set<String> named = new HashSet<>(request.subjects());
        boolean all = prefixes.matches("");
        NavigableSet<SchemaCopy> selected = SchemaCopy.select(
                table, name -> all || ((prefixes.matches(name) || named.contains(name)) && access.mayRead(name)));
        Set<String> subjects = selected.stream().map(SchemaCopy::subject).collect(Collectors.toSet());
        if (!all) {
            subjects.stream().filter(access::mayRead).forEach(name -> inheritSettings(table, name, selected));
        }
        long others = table.subjects().stream()
                .map(SchemaSubject::name)
                .filter(name -> !subjects.contains(name) && access.mayRead(name))
                .count();

        Iterator<SchemaCopy> rest = selected.tailSet(
                        SchemaCopy.position(request.afterSubject(), request.afterVersion()), false)
                .iterator();
        List<SchemaCopy> page = SchemaCopy.nextPage(rest).stream()
                .map(copy -> request.texts() ? copy : copy.withoutText())
                .toList();
        return CompletableFuture.completedFuture(
                new SchemasResponse(stamp, table.nextId(), (int) others, page, rest.hasNext()));
    }

    /** A link with prefixes does not copy the global settings, so each subject carries them, except for the mode. */
    private static void inheritSettings(SchemaTable table, String subject, NavigableSet<SchemaCopy> selected) {
        Map<String, String> settings = new TreeMap<>(table.settings(SchemaTable.GLOBAL));
        settings.remove(SchemaTable.MODE);
        settings.putAll(table.settings(subject));
        if (!settings.isEmpty()) {
            SchemaCopy copy = SchemaCopy.of(subject, Configs.of(settings));
            selected.remove(copy);
            selected.add(copy);
        }
    }

    private synchronized long stampOf(SchemaTable table) {
        if (!stamped.refersTo(table)) {
            stamped = new WeakReference<>(table);
            lastStamp = node.metadata().runtime().fastRandom().nextLong() | 1;
        }
        return lastStamp;
    }
}
