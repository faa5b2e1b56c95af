package io.braid.chaos.cluster;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Finds the process that owns a connection through Linux's /proc: net/tcp gives the socket's inode, and the owner has a
 * file descriptor for that inode. Requires no privileges for the user's own processes.
 */
final class SocketOwners {
    private static final List<Path> TABLES = List.of(Path.of("/proc/net/tcp6"), Path.of("/proc/net/tcp"));
    private static final int LOCAL = 1;
    private static final int REMOTE = 2;
    private static final int INODE = 9;

    private SocketOwners() {}

    /** Whether this machine supports the lookup. */
    static boolean available() {
        return TABLES.stream().anyMatch(Files::isReadable);
    }

    /**
     * Finds the owner of a connection, given its ports as the owner sees them.
     *
     * @param pids the process id of each node
     * @return the node, or {@link Links#CLIENTS}
     */
    static int find(int localPort, int remotePort, Map<Integer, Long> pids) {
        String inode = inode(localPort, remotePort);
        if (inode.isEmpty()) {
            return Links.CLIENTS;
        }
        for (Map.Entry<Integer, Long> node : pids.entrySet()) {
            if (holds(node.getValue(), "socket:[" + inode + "]")) {
                return node.getKey();
            }
        }
        return Links.CLIENTS;
    }

    private static String inode(int localPort, int remotePort) {
        String local = String.format(":%04X", localPort);
        String remote = String.format(":%04X", remotePort);
        for (Path table : TABLES) {
            try {
                for (String line : Files.readAllLines(table)) {
                    String[] columns = line.strip().split("\\s+", -1);
                    if (columns.length > INODE
                            && columns[LOCAL].endsWith(local)
                            && columns[REMOTE].endsWith(remote)
                            && !columns[INODE].equals("0")) {
                        return columns[INODE];
                    }
                }
            } catch (IOException e) {
                // This system has no such table.
            }
        }
        return "";
    }

    private static boolean holds(long pid, String socket) {
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(Path.of("/proc", Long.toString(pid), "fd"))) {
            for (Path descriptor : descriptors) {
                if (pointsTo(descriptor, socket)) {
                    return true;
                }
            }
        } catch (IOException e) {
            // The process has exited.
        }
        return false;
    }

    private static boolean pointsTo(Path descriptor, String socket) {
        try {
            return Files.readSymbolicLink(descriptor).toString().equals(socket);
        } catch (IOException e) {
            return false; // The descriptor was closed concurrently.
        }
    }
}
