package io.braid.quorum.raft;

import io.braid.log.disk.CheckedProperties;
import io.braid.log.disk.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.FileUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks Ratis's files where Ratis does not, and turns its errors into useful messages. A corrupt file prevents the
 * start with a one-line error that names it, because this member may have lost state that it had acknowledged.
 * Stateless; methods block.
 */
final class MetadataFiles {
    /** The file that records a recently committed entry, with the fields version, term, index and crc. */
    static final String END_FILE = "log-end";

    private static final String VERSION = "1";
    private static final Logger LOG = LoggerFactory.getLogger(MetadataFiles.class);

    private MetadataFiles() {}

    /**
     * Checks the files before Ratis reads them. The file with the term and vote must exist, and the file with the
     * voters must be valid. If the latter is missing, the voters from the configuration or the log apply. Both files
     * are restored from the backup, if there is one.
     *
     * @throws IOException with a one-line message that names the file
     */
    static void check(QuorumConfig config) throws IOException {
        Path current = RaftDirectory.current(config.directory());
        if (!RaftDirectory.formatted(config.directory())) {
            // Leftovers of an interrupted first start, or of a deleted log.
            FileUtils.deleteFully(current.getParent().toFile());
            Files.deleteIfExists(config.directory().resolve(END_FILE));
            Files.deleteIfExists(config.directory().resolve(RaftStateBackup.FILE));
            return;
        }
        new RatisInstallation(RaftDirectory.group(config.directory())).recover();
        Optional<RaftStateBackup> note = RaftStateBackup.read(config.directory());
        Path vote = current.resolve("raft-meta");
        finishVote(vote);
        if (note.isPresent() && note.get().contradicts(termOf(vote), load(vote).getProperty("votedFor"))) {
            restore(vote, note.get().voteFile());
        } else if (!Files.exists(vote)) {
            throw new IOException(vote + " is missing: restore it");
        }
        Path voters = current.resolve("raft-meta.conf");
        long committed = readEnd(config.directory()).map(TermIndex::getIndex).orElse(Long.MAX_VALUE);
        if (Files.exists(voters)
                && note.isPresent()
                && (!isIntact(voters, config)
                        || note.get().contradicts(LogEntryProto.parseFrom(Files.readAllBytes(voters)), committed))) {
            restore(voters, note.get().voters().toByteArray());
        }
        if (Files.exists(voters) && !isIntact(voters, config)) {
            throw new IOException(
                    voters + " is corrupt: restore it, or remove it if the configured controllers are current");
        }
        flushOpenSegment(current);
    }

    /**
     * A killed process can leave entries that are only in the page cache. Ratis treats every entry that it reads at
     * startup as flushed, and acknowledges it.
     */
    private static void flushOpenSegment(Path current) throws IOException {
        for (Path file : DurableFiles.list(current)) {
            if (file.getFileName().toString().startsWith("log_inprogress_")) {
                DurableFiles.force(file);
            }
        }
        DurableFiles.force(current);
    }

    private static void restore(Path file, byte[] content) throws IOException {
        LOG.warn("restoring a corrupt file from {}: {}", RaftStateBackup.FILE, file);
        replace(file, content);
    }

    /** Writes a new file, fsyncs it, and renames it over the old one. */
    private static void replace(Path file, byte[] content) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        try (FileChannel channel = DurableFiles.create(temporary)) {
            DurableFiles.write(channel, ByteBuffer.wrap(content), 0);
            channel.force(true);
        }
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /**
     * Ratis fsyncs a new term and vote as a temporary file, but not its rename, and deletes that file at startup. A
     * member that has lost its page cache would then vote twice in a term. Adopting a vote that was never sent is safe.
     */
    private static void finishVote(Path vote) throws IOException {
        Path written = vote.resolveSibling(vote.getFileName() + ".tmp");
        long term = termOf(vote);
        if (term >= 0
                && termOf(written) >= term
                && Files.readString(written, StandardCharsets.ISO_8859_1).endsWith("\n")) {
            DurableFiles.force(written);
            Files.move(written, vote, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /** Returns the term in a file with a term and a vote, or a negative number if it is missing or corrupt. */
    private static long termOf(Path vote) throws IOException {
        Properties properties = load(vote);
        try {
            return properties.getProperty("votedFor") == null ? -1 : Long.parseLong(properties.getProperty("term"));
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    /** Returns no properties if the file is missing or malformed. */
    private static Properties load(Path file) throws IOException {
        Properties properties = new Properties();
        try (InputStream in = Files.newInputStream(file)) {
            properties.load(in);
            return properties;
        } catch (NoSuchFileException | IllegalArgumentException e) {
            return new Properties();
        }
    }

    private static boolean isIntact(Path voters, QuorumConfig config) throws IOException {
        LogEntryProto entry;
        try (InputStream in = Files.newInputStream(voters)) {
            entry = LogEntryProto.parseFrom(in);
        } catch (NoSuchFileException e) {
            return true;
        } catch (IOException e) {
            return false; // malformed
        }
        boolean alone = config.voters().size() == 1;
        ByteString self = RaftSetup.peer(config.self()).getId().toByteString();
        return entry.hasConfigurationEntry()
                && entry.getConfigurationEntry().getPeersCount() > 0
                && entry.getConfigurationEntry().getPeersList().stream()
                        .noneMatch(peer -> peer.getId().isEmpty())
                && (!alone
                        || entry.getConfigurationEntry().getPeersList().stream()
                                .map(RaftPeerProto::getId)
                                .anyMatch(self::equals));
    }

    /**
     * Checks the log after Ratis has read it. It must contain the committed entries and continue from the snapshot.
     *
     * @throws IOException with a one-line message that names the files
     */
    static void checkEnd(QuorumConfig config, RaftServer.Division division) throws IOException {
        RaftLog log = division.getRaftLog();
        SnapshotInfo snapshot = division.getStateMachine().getLatestSnapshot();
        long snapshotIndex = snapshot == null ? -1 : snapshot.getIndex();
        TermIndex last = log.getLastEntryTermIndex();
        if (last != null && last.getIndex() < snapshotIndex) {
            throw new IOException("the metadata log " + logFiles(config) + " ends with entry " + last.getIndex()
                    + ", before its snapshot of entry " + snapshotIndex + ": entries are missing; restore it");
        }
        Optional<TermIndex> end = readEnd(config.directory());
        if (end.isPresent()
                && end.get().getIndex() > snapshotIndex
                && !end.get().equals(log.getTermIndex(end.get().getIndex()))) {
            throw new IOException("the metadata log " + logFiles(config) + " has lost entries: entry "
                    + end.get().getIndex() + " of term " + end.get().getTerm()
                    + " existed when the node stopped; restore the log, or remove "
                    + config.directory().resolve(END_FILE) + " to continue without the lost changes");
        }
    }

    /** Records a committed entry. Ratis commits only entries that this member has flushed. */
    static void writeEnd(Path directory, TermIndex end) throws IOException {
        CheckedProperties.write(
                directory.resolve(END_FILE),
                Map.of(
                        "version",
                        VERSION,
                        "term",
                        Long.toString(end.getTerm()),
                        "index",
                        Long.toString(end.getIndex())));
    }

    /** Reads {@link #END_FILE}, which only helps to detect corruption. Returns empty if missing or unusable. */
    static Optional<TermIndex> readEnd(Path directory) throws IOException {
        Path file = directory.resolve(END_FILE);
        Optional<Properties> read = Files.exists(file) ? CheckedProperties.read(file) : Optional.empty();
        if (read.isEmpty() || !VERSION.equals(read.get().getProperty("version"))) {
            return Optional.empty();
        }
        try {
            return Optional.of(TermIndex.valueOf(
                    Long.parseLong(read.get().getProperty("term")),
                    Long.parseLong(read.get().getProperty("index"))));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** Converts a Ratis failure to a one-line error that names the file, if it can be determined. */
    static IOException explain(QuorumConfig config, Throwable failure) {
        Deque<String> messages = new ArrayDeque<>();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = cause.getMessage() == null ? cause.toString() : cause.getMessage();
            messages.push(message.lines().findFirst().orElse("").trim());
        }
        String directory = config.directory().toString();
        String named = messages.stream()
                .filter(message -> message.contains(directory))
                .findFirst()
                .orElseGet(() -> logFiles(config) + ": " + messages.peek());
        return new IOException("the metadata log cannot be opened: " + named, failure);
    }

    /** Returns the log directory with the names of its first few files. */
    private static String logFiles(QuorumConfig config) {
        Path current = RaftDirectory.current(config.directory());
        try (Stream<Path> files = Files.list(current)) {
            String names = files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith("log_"))
                    .sorted()
                    .limit(4)
                    .collect(Collectors.joining(", "));
            return current.resolve(names).toString();
        } catch (IOException e) {
            return current.toString();
        }
    }
}
