package io.braid.perf.nodes;

import io.braid.perf.measure.ProcFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Finds the process that owns a socket through Linux's /proc: net/tcp gives the socket's inode, and the owner has a file
 * descriptor for that inode. Only root can find the processes of other users. Stateless.
 */
public final class SocketOwners {
    /** The remote port of a listening socket. */
    public static final int LISTENING = 0;

    private static final List<Path> TABLES = List.of(Path.of("/proc/net/tcp6"), Path.of("/proc/net/tcp"));
    private static final int LOCAL = 1;
    private static final int REMOTE = 2;
    private static final int INODE = 9;

    private SocketOwners() {}

    /** Returns whether this machine supports the lookup. */
    public static boolean available() {
        return TABLES.stream().anyMatch(Files::isReadable);
    }

    /** Returns the candidate that owns a socket, given the ports as the owner sees them. */
    public static <T> Optional<T> find(int localPort, int remotePort, Stream<T> candidates, ToLongFunction<T> pid) {
        Set<String> sockets = new HashSet<>();
        TABLES.forEach(table -> sockets.addAll(inodes(ProcFiles.lines(table), localPort, remotePort)));
        return candidates
                .filter(one -> !sockets.isEmpty() && holds(pid.applyAsLong(one), sockets))
                .findFirst();
    }

    /** Returns {@code socket:[inode]} for each socket of a table that has these ports. */
    public static List<String> inodes(List<String> table, int localPort, int remotePort) {
        String local = String.format(Locale.ROOT, ":%04X", localPort);
        String remote = String.format(Locale.ROOT, ":%04X", remotePort);
        return table.stream()
                .map(line -> line.strip().split("\\s+", -1))
                .filter(row -> row.length > INODE && row[LOCAL].endsWith(local) && row[REMOTE].endsWith(remote))
                .map(row -> "socket:[" + row[INODE] + "]")
                .toList();
    }

    private static boolean holds(long pid, Set<String> sockets) {
        try (Stream<Path> descriptors = Files.list(ProcFiles.of(pid, "fd"))) {
            return descriptors.anyMatch(descriptor -> pointsTo(descriptor, sockets));
        } catch (IOException | UncheckedIOException e) {
            return false; // The process has exited or belongs to another user.
        }
    }

    private static boolean pointsTo(Path descriptor, Set<String> sockets) {
        try {
            return sockets.contains(Files.readSymbolicLink(descriptor).toString());
        } catch (IOException e) {
            return false; // The descriptor was closed concurrently.
        }
    }
}
