package io.braid.log.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Optional;

/** Stores each region of shared memory as a file in a tmpfs, which other users may also write to. Only {@link #in} checks the
 * file system. Stateless. */
public record TmpfsMemory(Path directory) implements SharedMemory {

    /** Returns the memory in a directory, or {@link #NONE} unless that is a tmpfs. A disk could lose recent changes. */
    public static SharedMemory in(Path directory) {
        try {
            return Files.getFileStore(directory).type().equals("tmpfs") ? new TmpfsMemory(directory) : NONE;
        } catch (IOException e) {
            return NONE;
        }
    }

    @Override
    public Optional<ByteBuffer> read(String name) {
        try {
            return isOwn(directory.resolve(name))
                    ? Optional.of(ByteBuffer.wrap(Files.readAllBytes(directory.resolve(name))))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** After a reboot, any user can create a file with a region's name. Java has no portable query for the own user. */
    private boolean isOwn(Path file) throws IOException {
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        Path created = Files.createTempFile(directory, "braid-", ".tmp");
        try {
            UserPrincipal self = Files.getOwner(created);
            return self.equals(Files.getOwner(file, LinkOption.NOFOLLOW_LINKS));
        } finally {
            Files.delete(created);
        }
    }

    @Override
    public ByteBuffer extend(String name, long size, int bytes) throws IOException {
        Path file = directory.resolve(name);
        if (size == 0) {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            // A write reports a full tmpfs as an error, whereas a store to an unallocated page would fault.
            for (ByteBuffer zeros = ByteBuffer.allocate(bytes); zeros.hasRemaining(); ) {
                channel.write(zeros, size + zeros.position());
            }
            return channel.map(FileChannel.MapMode.READ_WRITE, size, bytes);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        if (isOwn(directory.resolve(name))) {
            Files.deleteIfExists(directory.resolve(name));
        }
    }
}
