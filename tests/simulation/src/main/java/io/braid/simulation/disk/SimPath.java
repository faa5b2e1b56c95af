package io.braid.simulation.disk;

import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;

/**
 * A path on a simulated disk.
 *
 * @param syntax the same path on the default file system, which is used only for parsing
 */
record SimPath(SimFileSystem files, Path syntax) implements Path {
    private Path wrap(Path other) {
        return other == null ? null : new SimPath(files, other);
    }

    private static Path unwrap(Path other) {
        return ((SimPath) other).syntax;
    }

    @Override
    public FileSystem getFileSystem() {
        return files;
    }

    @Override
    public boolean isAbsolute() {
        return syntax.isAbsolute();
    }

    @Override
    public Path getRoot() {
        return wrap(syntax.getRoot());
    }

    @Override
    public Path getFileName() {
        return wrap(syntax.getFileName());
    }

    @Override
    public Path getParent() {
        return wrap(syntax.getParent());
    }

    @Override
    public int getNameCount() {
        return syntax.getNameCount();
    }

    @Override
    public Path getName(int index) {
        return wrap(syntax.getName(index));
    }

    @Override
    public Path subpath(int from, int to) {
        return wrap(syntax.subpath(from, to));
    }

    @Override
    public boolean startsWith(Path other) {
        return syntax.startsWith(unwrap(other));
    }

    @Override
    public boolean endsWith(Path other) {
        return syntax.endsWith(unwrap(other));
    }

    @Override
    public Path normalize() {
        return wrap(syntax.normalize());
    }

    @Override
    public Path resolve(Path other) {
        return wrap(syntax.resolve(unwrap(other)));
    }

    @Override
    public Path relativize(Path other) {
        return wrap(syntax.relativize(unwrap(other)));
    }

    @Override
    public Path toAbsolutePath() {
        return files.getPath("/").resolve(this);
    }

    @Override
    public Path toRealPath(LinkOption... options) {
        return toAbsolutePath().normalize();
    }

    @Override
    public int compareTo(Path other) {
        return syntax.compareTo(unwrap(other));
    }

    @Override
    public String toString() {
        return syntax.toString();
    }

    @Override
    public URI toUri() {
        throw new UnsupportedOperationException();
    }

    @Override
    public WatchKey register(WatchService watcher, WatchEvent.Kind<?>[] events, WatchEvent.Modifier... modifiers) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SimPath path && files.equals(path.files) && syntax.equals(path.syntax);
    }

    /** Ignores the identity of the mount, so that hash tables iterate in the same order in every run. */
    @Override
    public int hashCode() {
        return syntax.hashCode();
    }
}
