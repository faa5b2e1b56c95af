package io.braid.simulation.disk;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The operations of {@link java.nio.file.Files} on a simulated disk, which has no links, permissions or timestamps. */
final class SimFileProvider extends FileSystemProvider {
    private final SimFileSystem files;

    SimFileProvider(SimFileSystem files) {
        this.files = files;
    }

    /** Returns the inode at a path, or null. */
    private Inode find(Path path) throws IOException {
        files.checkOpen();
        Inode inode = files.disk.root;
        for (Path name : path) {
            inode = inode instanceof SimDirectory directory ? directory.get(name.toString()) : null;
        }
        return inode;
    }

    private Inode inode(Path path) throws IOException {
        Inode inode = find(path);
        if (inode == null) {
            throw new NoSuchFileException(path.toString());
        }
        return inode;
    }

    SimFile file(Path path) throws IOException {
        if (inode(path) instanceof SimFile file) {
            return file;
        }
        throw new IOException(path + " is a directory");
    }

    private SimDirectory directory(Path path) throws IOException {
        if (inode(path) instanceof SimDirectory directory) {
            return directory;
        }
        throw new NotDirectoryException(path.toString());
    }

    private SimDirectory.Link link(Path path, Inode inode) throws IOException {
        return new SimDirectory.Link(
                directory(path.getParent()), path.getFileName().toString(), inode);
    }

    private void checkAbsent(Path path) throws IOException {
        if (find(path) != null) {
            throw new FileAlreadyExistsException(path.toString());
        }
    }

    private void checkRemovable(Path path) throws IOException {
        if (find(path) instanceof SimDirectory directory && !directory.names().isEmpty()) {
            throw new DirectoryNotEmptyException(path.toString());
        }
    }

    private void create(Path path, Inode inode) throws IOException {
        checkAbsent(path);
        SimDirectory.Link link = link(path, inode);
        files.disk.admit("create " + path, inode.usedBytes());
        SimDirectory.change(link);
    }

    @Override
    public FileChannel newFileChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        if (options.contains(StandardOpenOption.APPEND)) {
            throw new UnsupportedOperationException("APPEND");
        }
        boolean writable = options.contains(StandardOpenOption.WRITE);
        boolean creates = options.contains(StandardOpenOption.CREATE_NEW)
                || (options.contains(StandardOpenOption.CREATE) && find(path) == null);
        if (writable && creates) {
            create(path, new SimFile());
        }
        FileChannel channel = new SimChannel(files, path, inode(path), writable);
        if (writable && options.contains(StandardOpenOption.TRUNCATE_EXISTING)) {
            channel.truncate(0);
        }
        if (options.contains(StandardOpenOption.DELETE_ON_CLOSE)) {
            delete(path);
        }
        return channel;
    }

    @Override
    public DirectoryStream<Path> newDirectoryStream(Path path, DirectoryStream.Filter<? super Path> filter)
            throws IOException {
        List<Path> children = new ArrayList<>();
        for (String name : directory(path).names()) {
            Path child = path.resolve(name);
            if (filter.accept(child)) {
                children.add(child);
            }
        }
        // Real directories are not sorted by name.
        children.sort(Comparator.comparingInt(
                child -> Integer.reverse(child.toString().hashCode())));
        return new DirectoryStream<>() {
            @Override
            public Iterator<Path> iterator() {
                return children.iterator();
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void move(Path source, Path target, CopyOption... options) throws IOException {
        SimDirectory.Link link = link(target, inode(source));
        if (options.length == 0) {
            checkAbsent(target);
        }
        checkRemovable(target);
        files.disk.admit("rename " + source + " to " + target, 0);
        SimDirectory.change(link(source, null), link);
    }

    @Override
    public void delete(Path path) throws IOException {
        checkAccess(path);
        checkRemovable(path);
        files.disk.admit("delete " + path, 0);
        SimDirectory.change(link(path, null));
    }

    @Override
    public SeekableByteChannel newByteChannel(
            Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
        return newFileChannel(path, options, attributes);
    }

    @Override
    public void createDirectory(Path path, FileAttribute<?>... attributes) throws IOException {
        create(path, new SimDirectory());
    }

    @Override
    public void checkAccess(Path path, AccessMode... modes) throws IOException {
        inode(path);
    }

    @Override
    public FileStore getFileStore(Path path) {
        return files.getFileStores().get(0);
    }

    @Override
    public boolean isSameFile(Path one, Path other) throws IOException {
        return inode(one).equals(inode(other));
    }

    @Override
    public boolean isHidden(Path path) {
        return false;
    }

    @Override
    public String getScheme() {
        return "simulated";
    }

    @Override
    public <A extends BasicFileAttributes> A readAttributes(Path path, Class<A> type, LinkOption... options)
            throws IOException {
        Inode inode = inode(path);
        long size = inode instanceof SimFile file ? file.size() : 0;
        boolean directory = inode instanceof SimDirectory;
        FileTime never = FileTime.fromMillis(0);
        return type.cast(new Attributes(inode, size, !directory, directory, false, false, never, never, never));
    }

    @Override
    public Map<String, Object> readAttributes(Path path, String names, LinkOption... options) {
        throw new UnsupportedOperationException();
    }

    @Override
    public <V extends FileAttributeView> V getFileAttributeView(Path path, Class<V> type, LinkOption... options) {
        return null;
    }

    @Override
    public void setAttribute(Path path, String name, Object value, LinkOption... options) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void copy(Path source, Path target, CopyOption... options) throws IOException {
        try (InputStream in = newInputStream(source)) {
            Files.copy(in, target, options);
        }
    }

    @Override
    public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileSystem getFileSystem(URI uri) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Path getPath(URI uri) {
        throw new UnsupportedOperationException();
    }

    private record Attributes(
            Object fileKey,
            long size,
            boolean isRegularFile,
            boolean isDirectory,
            boolean isSymbolicLink,
            boolean isOther,
            FileTime creationTime,
            FileTime lastModifiedTime,
            FileTime lastAccessTime)
            implements BasicFileAttributes {}
}
