package io.braid.broker.mirror.sync;

import io.braid.controller.Command;
import io.braid.controller.ConfigChange;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Deletes the copies of views that the source has deleted. A view stores no records and has no mirror state, so a claim
 * ties it to the source's view with the same name and prefix. Owned by the sync thread; blocks.
 */
final class ViewSync {
    private static final String ID = "id";
    private static final String SOURCE_ID = "source.id";

    private final LocalLink local;
    private final Claims claims;

    ViewSync(LocalLink local) {
        this.local = local;
        this.claims = new Claims(local.id(), "view");
    }

    /** Returns whether a local topic is the copy of a view. */
    boolean isCopy(ClusterImage image, TopicImage topic) {
        return topic.isView()
                && topic.id().toString().equals(claims.get(image, topic.name()).get(ID));
    }

    /**
     * Deletes the copies whose source views no longer exist, or were replaced.
     *
     * @param mayBeHidden whether a missing view may only be hidden by a revoked permission, so that its copy and its groups'
     *     offsets must stay
     */
    void deleteOutdated(List<SourceTopic> topics, boolean mayBeHidden, SyncNotes notes) {
        ClusterImage image = local.image();
        MirrorLink link = local.in(image);
        List<Command.TopicRef> deleted = new ArrayList<>();
        List<ConfigChange> released = new ArrayList<>();
        for (SourceTopic source : topics) {
            image.topic(source.name())
                    .filter(view -> isCopy(image, view) && link.selects(view.name()))
                    .filter(view -> !source.exists() || !claimOf(view, source).equals(claims.get(image, view.name())))
                    .ifPresent(view -> {
                        if (mayBeHidden && !source.exists()) {
                            notes.add(
                                    SyncNote.Kind.TOPIC,
                                    view.name(),
                                    "was deleted at the source, or the link may no longer describe it; delete the"
                                            + " local view, or restore the permission",
                                    "");
                        } else {
                            deleted.add(Command.TopicRef.of(view.id()));
                            released.add(claims.set(view.name(), Map.of()));
                        }
                    });
        }
        if (!deleted.isEmpty()
                && local.submit(new Command.DeleteTopics(deleted)).ok()) {
            Claims.commands(released).forEach(local::sync);
        }
    }

    /** Claims the local views that equal a view of the source. */
    void claim(List<SourceTopic> topics) {
        ClusterImage image = local.image();
        MirrorLink link = local.in(image);
        List<ConfigChange> changes = new ArrayList<>();
        for (SourceTopic source : topics) {
            source.viewOf()
                    .flatMap(prefix -> image.topic(source.name())
                            .flatMap(TopicImage::asView)
                            .filter(view -> view.prefix().equals(prefix)))
                    .map(ViewImage::topic)
                    .filter(view -> link.selects(view.name()) && !isCopy(image, view))
                    .ifPresent(view -> changes.add(claims.set(view.name(), claimOf(view, source))));
        }
        Claims.commands(changes).forEach(local::sync);
    }

    private static Map<String, String> claimOf(TopicImage view, SourceTopic source) {
        return Map.of(ID, view.id().toString(), SOURCE_ID, source.id().toString());
    }
}
