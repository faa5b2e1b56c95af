package io.braid.broker.mirror.sync;

import io.braid.broker.group.page.GroupPartitionsPage;
import io.braid.broker.peer.LinkOffsetsRequest.Cursor;
import io.braid.broker.peer.LinkOffsetsResponse;
import io.braid.broker.peer.LinkOffsetsResponse.Group;
import io.braid.image.MirrorLink;
import io.braid.protocol.page.GroupsPageRequest;
import io.braid.protocol.page.GroupsPageResponse;
import io.braid.protocol.page.PartitionCursor;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

/** Collects one page of a {@link LinkOffsetsRequest} from this broker's coordinators. Its steps run one at a time. */
final class OffsetListing {
    private static final int PAGE_ITEMS = 2_000;
    /** The length of a group id that counts as one more item. */
    private static final int CHARS_PER_ITEM = 256;

    private final LinkSyncs.Node node;
    private final MirrorLink link;
    private final List<Group> found = new ArrayList<>();
    private final CompletableFuture<LinkOffsetsResponse> response = new CompletableFuture<>();
    private Iterator<GroupsPageResponse.Group> groups;
    private String lastListed;
    private int items;

    OffsetListing(LinkSyncs.Node node, MirrorLink link) {
        this.node = node;
        this.link = link;
    }

    CompletableFuture<LinkOffsetsResponse> read(Cursor from) {
        then(node.groups().page(new GroupsPageRequest("", from.groupId(), List.of(), List.of())), page -> {
            if (page.partial()) {
                response.complete(new LinkOffsetsResponse());
                return;
            }
            groups = page.groups().iterator();
            lastListed = page.next();
            continueAt(from);
        });
        return response;
    }

    private void continueAt(Cursor at) {
        if (items >= PAGE_ITEMS) {
            respond(at);
        } else if (!at.within().isStart()) {
            readGroup(at, false);
        } else if (groups.hasNext()) {
            GroupsPageResponse.Group group = groups.next();
            readGroup(new Cursor(group.id(), PartitionCursor.START), GroupType.parse(group.type()) == GroupType.SHARE);
        } else {
            respond(new Cursor(lastListed, PartitionCursor.START));
        }
    }

    private void readGroup(Cursor at, boolean share) {
        then(node.groups().describePartitions(at.groupId(), at.within(), PAGE_ITEMS, link::selects), page -> {
            List<TopicPartition> partitions = new ArrayList<>();
            for (GroupPartitionsPage.Committed committed : page.topics()) {
                for (int partition : committed.partitions()) {
                    partitions.add(new TopicPartition(committed.topic().name(), partition));
                }
            }
            found.add(new Group(at.groupId(), share, partitions));
            items += 1 + at.groupId().length() / CHARS_PER_ITEM + partitions.size();
            continueAt(new Cursor(at.groupId(), page.end()));
        });
    }

    private void respond(Cursor next) {
        response.complete(new LinkOffsetsResponse(true, found, next));
    }

    private <T> void then(CompletableFuture<T> step, Consumer<T> next) {
        var unused = step.thenAcceptAsync(next, node.background()).exceptionally(failure -> {
            response.completeExceptionally(failure);
            return null;
        });
    }
}
