package io.braid.simulation.disk;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/**
 * The names in a directory, both in memory and on the disk. The changes of one directory become durable in order, and a
 * rename is atomic. Only an fsync of the directory itself guarantees a change, as in POSIX.
 */
final class SimDirectory implements Inode {
    private final Map<String, Inode> cached = new TreeMap<>();
    private final Map<String, Inode> durable = new TreeMap<>();
    private final Deque<Change> pending = new ArrayDeque<>();

    /** The new target of a name; a null inode removes the name. */
    record Link(SimDirectory directory, String name, Inode inode) {
        private void applyTo(Map<String, Inode> names) {
            names.compute(name, (key, old) -> inode);
        }
    }

    /** Links that become durable together. */
    private static final class Change {
        final List<Link> links;
        final List<SimDirectory> directories;

        Change(List<Link> links) {
            this.links = links;
            this.directories = links.stream().map(Link::directory).distinct().toList();
        }

        void persist() {
            for (SimDirectory directory : directories) {
                while (directory.pending.element() != this) {
                    directory.pending.element().persist();
                }
            }
            directories.forEach(directory -> directory.pending.remove());
            links.forEach(link -> link.applyTo(link.directory().durable));
        }
    }

    /** Changes names atomically. */
    static void change(Link... links) {
        Change change = new Change(List.of(links));
        change.links.forEach(link -> link.applyTo(link.directory().cached));
        change.directories.forEach(directory -> directory.pending.add(change));
    }

    /** Returns the inode with a name, or null. */
    Inode get(String name) {
        return cached.get(name);
    }

    List<String> names() {
        return List.copyOf(cached.keySet());
    }

    void forEachFile(String path, BiConsumer<String, SimFile> visitor) {
        cached.forEach((name, child) -> {
            if (child instanceof SimDirectory directory) {
                directory.forEachFile(path + "/" + name, visitor);
            } else {
                visitor.accept(path + "/" + name, (SimFile) child);
            }
        });
    }

    @Override
    public long usedBytes() {
        return SimFile.PAGE_BYTES
                + cached.values().stream().mapToLong(Inode::usedBytes).sum();
    }

    @Override
    public void force() {
        while (!pending.isEmpty()) {
            pending.element().persist();
        }
    }

    /** Keeps some of the pending changes in this tree, and discards the others. */
    void losePower(BooleanSupplier survives) {
        writeBack(survives);
        reload(survives);
    }

    private void writeBack(BooleanSupplier survives) {
        while (!pending.isEmpty() && survives.getAsBoolean()) {
            pending.element().persist();
        }
        for (Inode child : List.copyOf(durable.values())) {
            if (child instanceof SimDirectory directory) {
                directory.writeBack(survives);
            }
        }
    }

    private void reload(BooleanSupplier survives) {
        pending.clear();
        cached.clear();
        cached.putAll(durable);
        for (Inode child : cached.values()) {
            if (child instanceof SimDirectory directory) {
                directory.reload(survives);
            } else {
                ((SimFile) child).losePower(survives);
            }
        }
    }
}
