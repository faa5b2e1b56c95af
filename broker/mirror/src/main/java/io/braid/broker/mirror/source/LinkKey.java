package io.braid.broker.mirror.source;

import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.key.LinkLoginKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The key of {@link EncryptedLogins}. All brokers need the same one, so only a standalone node can generate it. The node
 * keeps it in a file that restore points omit. Thread-safe.
 */
public final class LinkKey {
    private static final String GENERATED = "mirror.key";
    private static final int BYTES = 32;

    private final Optional<Path> generated;
    private String secret;

    /** @param generated the file for a new key, if this node may generate one */
    LinkKey(String secret, Optional<Path> generated) {
        this.secret = secret;
        this.generated = generated;
    }

    /** Reads the configured key, or else the generated one. A missing file matters only once a link needs the key. */
    public static LinkKey of(NodeConfig config) throws IOException {
        Path own = config.quorum().directory().resolve(GENERATED);
        String name = config.get(LinkLoginKeys.SECRET_FILE);
        Path file = name.isEmpty() ? own : own.getFileSystem().getPath(name);
        String secret = config.get(LinkLoginKeys.SECRET);
        return new LinkKey(
                secret.isEmpty() && Files.exists(file) ? Files.readString(file).strip() : secret,
                Optional.of(own)
                        .filter(any ->
                                name.isEmpty() && config.quorum().voters().isEmpty()));
    }

    /** Returns the key, or an empty string if there is none. */
    synchronized String secret() {
        return secret;
    }

    /** Generates the key if there is none, or throws an {@link IllegalArgumentException} that names the fix. */
    synchronized void require(RandomGenerator random) {
        if (!secret.isEmpty()) {
            return;
        }
        String fix = "; set the same " + LinkLoginKeys.SECRET.name() + " on all brokers, or point "
                + LinkLoginKeys.SECRET_FILE.name() + " to an existing file with it, and restart them";
        Path file = generated.orElseThrow(
                () -> new IllegalArgumentException("the broker has no key to encrypt the link's credentials" + fix));
        byte[] bytes = new byte[BYTES];
        random.nextBytes(bytes);
        String created = HexFormat.of().formatHex(bytes);
        try {
            Path temporary = file.resolveSibling(GENERATED + ".tmp");
            Files.deleteIfExists(temporary);
            Files.createFile(
                    temporary, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            Files.writeString(temporary, created, StandardOpenOption.SYNC);
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "cannot write a key for the link's credentials to " + file + ": " + e + fix, e);
        }
        secret = created;
    }
}
