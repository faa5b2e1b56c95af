package io.braid.quorum.raft;

import io.braid.log.disk.CheckedProperties;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/**
 * The file {@code raft-state} next to the Raft directory: a backup of this member's last known term and vote, and of the log
 * entry that lists the voters. Ratis keeps them in {@code raft-meta} and {@code raft-meta.conf}, but replaces those
 * with empty files if a write fails, for example on a full disk. They also have no checksum.
 */
record RaftStateBackup(long term, String votedFor, LogEntryProto voters) {
    static final String FILE = "raft-state";
    private static final String VERSION = "1";

    /** The terms to skip on restore. The member may have voted in terms after the backup, but not this far ahead. */
    private static final int TERMS_AHEAD = 1_000;

    /** Returns the contents for {@code raft-meta}, with a term in which this member has not voted. */
    byte[] voteFile() {
        return ("term=" + (term + TERMS_AHEAD) + "\nvotedFor=\n").getBytes(StandardCharsets.UTF_8);
    }

    /** Returns whether a stored term and vote are corrupt: a term never decreases, and a vote never changes within its term. */
    boolean contradicts(long storedTerm, String storedVote) {
        return storedTerm < term || (storedTerm == term && !votedFor.isEmpty() && !votedFor.equals(storedVote));
    }

    /**
     * Returns whether to replace the stored voters. A committed entry never changes, and an index that is too high would
     * hide later changes of the voters.
     */
    boolean contradicts(LogEntryProto stored, long committedIndex) {
        return peers(stored).equals(peers(voters))
                ? stored.getIndex() > Math.max(voters.getIndex(), committedIndex)
                        && voters.getConfigurationEntry().getOldPeersCount() == 0
                : stored.getIndex() == voters.getIndex();
    }

    private static Set<List<Object>> peers(LogEntryProto entry) {
        return entry.getConfigurationEntry().getPeersList().stream()
                .map(peer -> List.<Object>of(peer.getId(), peer.getAddress()))
                .collect(Collectors.toSet());
    }

    /** Writes the file atomically and fsyncs it. */
    void write(Path directory) throws IOException {
        CheckedProperties.write(
                directory.resolve(FILE),
                Map.of(
                        "version",
                        VERSION,
                        "term",
                        Long.toString(term),
                        "vote",
                        votedFor,
                        "voters",
                        Base64.getUrlEncoder().withoutPadding().encodeToString(voters.toByteArray())));
    }

    /** Returns empty if the file is missing or unusable. */
    static Optional<RaftStateBackup> read(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        Optional<Properties> read = Files.exists(file) ? CheckedProperties.read(file) : Optional.empty();
        if (read.isEmpty() || !VERSION.equals(read.get().getProperty("version"))) {
            return Optional.empty();
        }
        try {
            byte[] voters = Base64.getUrlDecoder().decode(read.get().getProperty("voters", ""));
            return Optional.of(new RaftStateBackup(
                            Long.parseLong(read.get().getProperty("term")),
                            read.get().getProperty("vote", ""),
                            LogEntryProto.parseFrom(voters)))
                    .filter(backup -> !peers(backup.voters()).isEmpty()); // a truncated file has no checksum
        } catch (IllegalArgumentException | InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }
}
