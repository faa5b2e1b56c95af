package io.braid.quorum.raft;

import io.braid.controller.state.MetadataState;
import io.braid.log.disk.DurableFiles;
import io.braid.quorum.store.SnapshotFiles;
import io.braid.quorum.store.TopicStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Prepares an empty metadata directory so that its controller starts from a given state. Stateless; blocks. */
public final class InitialSnapshot {
    private static final long TERM = 1;

    private InitialSnapshot() {}

    /** Writes a snapshot without a log. All controllers must get the same state; their configuration lists the voters. */
    public static void write(MetadataState state, Path directory, TopicStore topics) throws IOException {
        String name = "snapshot." + TERM + "_" + state.image().version();
        Path file = Files.createDirectories(RaftDirectory.snapshots(directory)).resolve(name);
        SnapshotFiles.write(state, file, topics);
        DurableFiles.writeAtomically(file.resolveSibling(name + ".md5"), md5(file) + " *" + name + "\n");
        RaftDirectory.format(directory, TERM);
    }

    /** Returns the checksum that Ratis verifies when it transfers the snapshot. */
    private static String md5(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            MessageDigest digest = MessageDigest.getInstance("MD5");
            in.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
            return HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IOException("this JVM does not provide MD5, which metadata snapshots require", e);
        }
    }
}
