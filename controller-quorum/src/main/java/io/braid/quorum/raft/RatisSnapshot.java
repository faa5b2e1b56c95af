package io.braid.quorum.raft;

import io.braid.image.ClusterImage;
import io.braid.image.TopicFile;
import io.braid.quorum.store.TopicStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;

/** A snapshot with its topic files, as a leader sends it to a follower. Thread-safe. */
final class RatisSnapshot extends SingleFileSnapshotInfo {
    private static final long TRANSFER_PAUSE_NS = TimeUnit.SECONDS.toNanos(30);

    private final FileInfo file;
    private final List<TopicFile> topicFiles;
    private final List<FileInfo> sent = new ArrayList<>();
    private final TopicStore topics;
    private volatile long sentNs;

    RatisSnapshot(FileInfo file, TermIndex at, ClusterImage image, TopicStore topics) {
        super(file, at);
        this.file = file;
        this.topicFiles = TopicStore.files(image);
        this.topics = topics;
        this.sentNs = topics.runtime().nowNs() - TRANSFER_PAUSE_NS;
        topicFiles.forEach(each -> sent.add(new FileInfo(file.getPath().resolveSibling(each.name()), null)));
        // A follower stores the voters after each chunk. It must have them before the last chunk installs the snapshot,
        // so a snapshot of one chunk is sent twice.
        if (sent.isEmpty() && file.getFileSize() <= RaftSetup.SNAPSHOT_CHUNK.getSize()) {
            sent.add(file);
        }
        sent.add(file); // last, because it shows the follower that the transfer is complete
    }

    @Override
    public FileInfo getFile() {
        return file;
    }

    /** Ratis calls this method for each chunk that it sends. */
    @Override
    public List<FileInfo> getFiles() {
        if (!isInTransfer()) {
            // A follower rejects a corrupt file. This check stops the sender, so that another controller takes over.
            topicFiles.forEach(each -> topics.later(each::verify, 0));
        }
        sentNs = topics.runtime().nowNs();
        return Collections.unmodifiableList(sent);
    }

    List<TopicFile> topicFiles() {
        return topicFiles;
    }

    /** Returns the size of the topic files if a follower is receiving them, and otherwise 0. */
    long topicBytesInTransfer() {
        return isInTransfer()
                ? topicFiles.stream().mapToLong(each -> each.contents().limit()).sum()
                : 0;
    }

    private boolean isInTransfer() {
        return topics.runtime().nowNs() - sentNs < TRANSFER_PAUSE_NS;
    }
}
