package io.braid.quorum.raft;

import io.braid.log.disk.DurableFiles;
import io.braid.quorum.store.TopicDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.util.MD5FileUtil;

/**
 * Verifies a member's log and snapshot before Ratis opens them. Ratis would drop a truncated entry, and could vote before
 * {@link MetadataFiles#checkEnd} notices the loss. Used once, by one thread; blocks.
 */
final class LogCheck {
    private static final int SEGMENT_HEADER_BYTES = 8;

    private final Path directory;
    private final Optional<TermIndex> committed;
    private boolean hasCommitted;
    private long entriesBytes;

    private LogCheck(Path directory) throws IOException {
        this.directory = directory;
        this.committed = MetadataFiles.readEnd(directory);
    }

    /** See {@link RaftMember.Factory#findCorruption}. */
    static Optional<String> findCorruption(Path directory) throws IOException {
        try {
            new RatisInstallation(RaftDirectory.group(directory)).recover();
            Path backup = directory.resolve(RaftStateBackup.FILE);
            if (Files.exists(backup) && RaftStateBackup.read(directory).isEmpty()) {
                return Optional.of(backup + " is corrupt, so the term, the vote and the voters cannot be verified");
            }
            LogCheck check = new LogCheck(directory);
            check.verifyLog(check.verifySnapshot());
            return Optional.empty();
        } catch (FileSystemException e) {
            throw e; // a new log does not help against missing permissions or descriptors
        } catch (IOException | IllegalStateException | IllegalArgumentException e) {
            return Optional.of(firstLine(e));
        }
    }

    /** Returns the index of the newest snapshot, or -1. */
    private long verifySnapshot() throws IOException {
        Path snapshots = RaftDirectory.snapshots(directory);
        Optional<Path> newest = DurableFiles.list(snapshots).stream()
                .filter(file -> snapshotIndex(file) >= 0)
                .max(Comparator.comparingLong(LogCheck::snapshotIndex));
        if (newest.isEmpty()) {
            return -1;
        }
        MD5Hash stored = MD5FileUtil.readStoredMd5ForFile(newest.get().toFile());
        if (stored != null
                && !stored.equals(MD5FileUtil.computeMd5ForFile(newest.get().toFile()))) {
            throw new IOException(newest.get() + " does not match its MD5 file");
        }
        TopicDirectory.verify(snapshots);
        return snapshotIndex(newest.get());
    }

    private static long snapshotIndex(Path file) {
        var name = SimpleStateMachineStorage.SNAPSHOT_REGEX.matcher(
                file.getFileName().toString());
        return name.matches() ? Long.parseLong(name.group(2)) : -1;
    }

    private void verifyLog(long snapshotIndex) throws IOException {
        Path current = RaftDirectory.current(directory);
        List<LogSegmentPath> segments = DurableFiles.list(current).stream()
                .map(LogSegmentPath::matchLogSegment)
                .filter(Objects::nonNull)
                .sorted(Comparator.comparing(LogSegmentPath::getStartEnd))
                .toList();
        long next = snapshotIndex + 1;
        for (LogSegmentPath segment : segments) {
            // The name is log_FIRST-LAST or log_inprogress_FIRST.
            String[] name = segment.getPath().getFileName().toString().split("[_-]", -1);
            boolean open = name[1].equals("inprogress");
            long start = Long.parseLong(name[open ? 2 : 1]);
            if (start > next) {
                throw new IOException("entries are missing before " + segment.getPath());
            }
            int count = read(segment);
            boolean truncated = open
                    ? (count > 0 && start + count <= snapshotIndex) || endsWithinEntry(segment.getPath())
                    : start + count - 1 != Long.parseLong(name[2]);
            if (truncated) {
                throw new IOException(segment.getPath() + " is truncated");
            }
            next = Math.max(next, start + count);
        }
        if (committed.isPresent() && committed.get().getIndex() > snapshotIndex && !hasCommitted) {
            throw new IOException("the log in " + current + " has lost the committed entry "
                    + committed.get().getIndex());
        }
    }

    /** Returns the number of entries. */
    private int read(LogSegmentPath segment) throws IOException {
        entriesBytes = 0;
        try {
            return LogSegment.readSegmentFile(
                    segment.getPath().toFile(),
                    segment.getStartEnd(),
                    RaftSetup.ENTRY_LIMIT,
                    RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION,
                    null,
                    this::onEntry);
        } catch (IOException | RuntimeException e) {
            throw new IOException(segment.getPath() + " cannot be read: " + firstLine(e), e);
        }
    }

    private void onEntry(LogEntryProto entry) {
        int size = entry.getSerializedSize();
        entriesBytes += CodedOutputStream.computeUInt32SizeNoTag(size) + size + Integer.BYTES;
        hasCommitted |= committed.equals(Optional.of(TermIndex.valueOf(entry)));
    }

    /**
     * Detects a truncation after the recorded commit, which may have removed acknowledged entries. An interrupted write
     * rarely ends the file, because Ratis preallocates zeros. An operator accepts the loss by removing {@code log-end}.
     */
    private boolean endsWithinEntry(Path segment) throws IOException {
        try (InputStream in = Files.newInputStream(segment)) {
            in.skipNBytes(Files.size(segment) < SEGMENT_HEADER_BYTES ? 0 : SEGMENT_HEADER_BYTES + entriesBytes);
            byte[] rest = in.readAllBytes();
            return Files.exists(directory.resolve(MetadataFiles.END_FILE))
                    && !Arrays.equals(rest, new byte[rest.length]);
        }
    }

    private static String firstLine(Exception e) {
        return Objects.toString(e.getMessage(), e.toString())
                .lines()
                .findFirst()
                .orElse("");
    }
}
