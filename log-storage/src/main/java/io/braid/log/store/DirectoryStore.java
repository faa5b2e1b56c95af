package io.braid.log.store;

import io.braid.log.disk.DurableFiles;
import io.braid.log.store.StoreException.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Stores each object as a file under a directory, which several nodes may share. The directory is never created,
 * because it may be on a share that is not mounted. The duration of a call is bounded only by the file system.
 */
public final class DirectoryStore implements ObjectStore {
    /** Holds the files that are still being written. */
    private static final String UPLOADS = ".uploads";

    private static final long ABANDONED_AFTER_MS = TimeUnit.HOURS.toMillis(1);
    private static final int RENAME_ATTEMPTS = 20;

    private final Path root;
    private volatile long nextCleanupMs;

    public DirectoryStore(Path root) {
        this.root = root.toAbsolutePath().normalize();
    }

    @Override
    public void put(String key, Content content) throws StoreException {
        Path file = file(key);
        Path upload = root.resolve(UPLOADS).resolve(UUID.randomUUID().toString());
        try {
            createUnderRoot(upload.getParent());
            deleteAbandonedUploads();
            try {
                write(content, upload);
                rename(upload, file);
            } finally {
                Files.deleteIfExists(upload);
            }
            for (Path entry = file; !entry.equals(root); entry = entry.getParent()) {
                DurableFiles.force(entry.getParent());
            }
        } catch (IOException e) {
            throw failure("write", key, e);
        }
    }

    /**
     * Hides an object, which can contain records and credentials, from other users. A group that may write to the store
     * can also read it, so that nodes can run as different users.
     */
    private Path createPrivate(Path file) throws IOException {
        if (!root.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            return Files.createFile(file);
        }
        boolean shared = Files.getPosixFilePermissions(root).contains(PosixFilePermission.GROUP_WRITE);
        return Files.createFile(
                file,
                PosixFilePermissions.asFileAttribute(
                        PosixFilePermissions.fromString(shared ? "rw-r-----" : "rw-------")));
    }

    private void write(Content content, Path file) throws IOException {
        try (ReadableByteChannel in = content.channel();
                TransferBuffer buffer = TransferBuffer.acquire();
                ObjectFile out = new ObjectFile(createPrivate(file), StandardOpenOption.WRITE)) {
            long size = 0;
            for (boolean more = true; more; ) {
                ByteBuffer chunk = buffer.bytes();
                while (more && chunk.hasRemaining()) {
                    more = in.read(chunk) >= 0;
                }
                out.transfer(chunk.flip(), size);
                size += chunk.limit();
            }
            if (size != content.size()) {
                throw new IOException("the content has " + size + " bytes instead of " + content.size());
            }
            out.fsync();
        }
    }

    /** Retries, because a concurrent deletion removes a directory that is still empty. */
    private void rename(Path upload, Path file) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                createUnderRoot(file.getParent());
                Files.move(upload, file, StandardCopyOption.ATOMIC_MOVE);
                return;
            } catch (NoSuchFileException e) {
                if (attempt == RENAME_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private void createUnderRoot(Path directory) throws IOException {
        if (!directory.equals(root) && !Files.isDirectory(directory)) {
            createUnderRoot(directory.getParent());
            try {
                Files.createDirectory(directory);
            } catch (FileAlreadyExistsException e) {
                // Another writer created it.
            }
        }
    }

    private void deleteAbandonedUploads() throws IOException {
        long now = System.currentTimeMillis();
        if (now < nextCleanupMs) {
            return;
        }
        nextCleanupMs = now + ABANDONED_AFTER_MS;
        forEachEntry(root.resolve(UPLOADS), (file, attributes) -> {
            if (attributes.lastModifiedTime().toMillis() < now - ABANDONED_AFTER_MS) {
                Files.deleteIfExists(file);
            }
        });
    }

    @Override
    public void read(String key, long position, ByteBuffer target) throws StoreException {
        try (ObjectFile file = new ObjectFile(file(key), StandardOpenOption.READ)) {
            fill(key, file, position, target);
            target.position(target.limit());
        } catch (IOException e) {
            throw readFailure(key, e);
        }
    }

    @Override
    public byte[] get(String key, int maxBytes) throws StoreException {
        try (ObjectFile file = new ObjectFile(file(key), StandardOpenOption.READ)) {
            long size = file.size();
            if (size > maxBytes) {
                throw StoreException.tooLarge(key, maxBytes);
            }
            byte[] bytes = new byte[(int) size];
            fill(key, file, 0, ByteBuffer.wrap(bytes));
            return bytes;
        } catch (IOException e) {
            throw readFailure(key, e);
        }
    }

    private static void fill(String key, ObjectFile file, long position, ByteBuffer target) throws IOException {
        if (!file.transfer(target, position)) {
            throw StoreException.tooShort(key, position + target.remaining());
        }
    }

    @Override
    public void list(String prefix, Consumer<Listed> visitor) throws StoreException {
        String directory = ObjectKeys.checkPrefix(prefix).substring(0, prefix.lastIndexOf('/') + 1);
        try {
            requireRoot();
            list(directory, prefix, visitor);
            requireRoot();
        } catch (IOException e) {
            throw failure("list", prefix + "*", e);
        }
    }

    private void list(String directory, String prefix, Consumer<Listed> visitor) throws IOException {
        forEachEntry(root.resolve(directory), (file, attributes) -> {
            String key = directory + file.getFileName();
            if (!key.startsWith(prefix) || !ObjectKeys.isValid(key)) {
                return;
            }
            if (attributes.isDirectory()) {
                list(key + "/", prefix, visitor);
            } else if (attributes.isRegularFile()) {
                visitor.accept(new Listed(
                        key, attributes.size(), attributes.lastModifiedTime().toMillis()));
            }
        });
    }

    private interface EntryVisitor {
        void visit(Path entry, BasicFileAttributes attributes) throws IOException;
    }

    private static void forEachEntry(Path directory, EntryVisitor visitor) throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                try {
                    visitor.visit(
                            entry, Files.readAttributes(entry, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS));
                } catch (NoSuchFileException e) {
                    // The entry was deleted during the scan.
                }
            }
        } catch (NoSuchFileException e) {
            // A directory exists only while it has objects.
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
    }

    @Override
    public void delete(Collection<String> keys) throws StoreException {
        Set<Path> changed = new HashSet<>();
        try {
            requireRoot();
            for (Path file : keys.stream().map(this::file).toList()) {
                if (Files.deleteIfExists(file)) {
                    changed.add(file.getParent());
                }
            }
            for (Path directory : changed) {
                fsyncAndPrune(directory);
            }
            deleteAbandonedUploads();
            requireRoot();
        } catch (IOException e) {
            throw failure("delete", "objects", e);
        }
    }

    private void fsyncAndPrune(Path directory) throws IOException {
        try {
            DurableFiles.force(directory);
            for (Path empty = directory; !empty.equals(root); empty = empty.getParent()) {
                Files.delete(empty);
            }
        } catch (DirectoryNotEmptyException | NoSuchFileException e) {
            // The directory is in use, or another deletion removed it.
        }
    }

    private Path file(String key) {
        return root.resolve(ObjectKeys.check(key));
    }

    private void requireRoot() throws StoreException {
        if (!Files.isDirectory(root)) {
            throw new StoreException(
                    Kind.MISCONFIGURED,
                    "the object store's directory " + root
                            + " does not exist; mount its file system, or create it for a new archive");
        }
    }

    private StoreException readFailure(String key, IOException cause) throws StoreException {
        requireRoot();
        return cause instanceof NoSuchFileException ? StoreException.missing(key, this) : failure("read", key, cause);
    }

    private StoreException failure(String action, String subject, IOException cause) throws StoreException {
        requireRoot();
        if (cause instanceof StoreException known) {
            return known;
        }
        return cause instanceof AccessDeniedException
                ? new StoreException(
                        Kind.MISCONFIGURED,
                        "permission to " + action + " objects in " + this + " is denied; grant it to user "
                                + System.getProperty("user.name"),
                        cause)
                : new StoreException(
                        Kind.UNAVAILABLE, "cannot " + action + " " + subject + " in " + this + ": " + cause, cause);
    }

    @Override
    public String toString() {
        return "file://" + root;
    }
}
