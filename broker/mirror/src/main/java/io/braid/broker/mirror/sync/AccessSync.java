package io.braid.broker.mirror.sync;

import io.braid.broker.handler.CommandItems;
import io.braid.broker.mirror.sync.SyncNote.Kind;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.image.ClusterImage;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;

/** Runs the rounds that copy a link's ACLs and quotas. Owned by the sync thread; blocks. */
final class AccessSync {
    private final LocalLink local;
    private final LinkSyncs.Access access;
    private SyncNotes notes = new SyncNotes();

    AccessSync(LocalLink local, LinkSyncs.Access access) {
        this.local = local;
        this.access = access;
    }

    SyncNotes notes() {
        return notes;
    }

    void run(Admin admin) {
        SyncNotes found = new SyncNotes();
        SourceAccess source = new SourceAccess(admin, local.link().prefixes(), found::add);
        source.acls().ifPresent(scope -> {
            ClusterImage image = local.image();
            AclChanges changes = new AclChanges(image, local.in(image), scope.acls(), found::add);
            submit(changes.additions(access.enforced() && access.allowsWithoutAcl()), Kind.ACL, found);
            submit(changes.removals(), Kind.ACL, found);
            if (!access.enforced() && !scope.acls().isEmpty()) {
                found.add(
                        Kind.ACL,
                        "",
                        "copied, but not enforced, because this cluster has no authorizer; set authorizer.class.name",
                        "");
            }
        });
        source.quotas()
                .ifPresent(scope -> submit(scope.changes(local.image(), local.id(), found::add), Kind.QUOTA, found));
        source.reportUsers(access.hasUser());
        source.reportGroupSettings(group -> local.image().config(ConfigResource.Type.GROUP.id(), group));
        notes = found;
    }

    /** Submits commands in order, until one fails entirely. */
    private void submit(List<Command> commands, Kind kind, SyncNotes found) {
        for (Command command : commands) {
            CommandResult result = local.sync(command);
            CommandItems.of(result, 1).stream()
                    .filter(item -> !item.ok()
                            && !(result.ok()
                                    && (item.error() == Errors.DUPLICATE_RESOURCE
                                            || item.error() == Errors.RESOURCE_NOT_FOUND)))
                    .findFirst()
                    .ifPresent(item -> found.add(
                            kind,
                            "",
                            "some changes were rejected here: "
                                    + CommandItems.errorOf(item).message(),
                            ""));
            if (!result.ok()) {
                return;
            }
        }
    }
}
