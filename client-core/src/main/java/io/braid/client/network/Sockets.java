package io.braid.client.network;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;

/** Opens blocking connections for diagnostics. Thread-safe. */
public final class Sockets {
    private Sockets() {}

    /**
     * Connects to the first of a host's addresses that accepts the connection.
     *
     * @param timeoutMs the timeout for each address, and for each read
     * @throws IOException the failure of the first address, if all fail
     */
    public static Socket connect(String host, int port, int timeoutMs) throws IOException {
        return connect(InetAddress.getAllByName(host), port, timeoutMs);
    }

    static Socket connect(InetAddress[] addresses, int port, int timeoutMs) throws IOException {
        IOException first = null;
        for (InetAddress address : addresses) {
            Socket socket = new Socket();
            try {
                socket.setSoTimeout(timeoutMs);
                socket.connect(new InetSocketAddress(address, port), timeoutMs);
                return socket;
            } catch (IOException e) {
                socket.close();
                first = first == null ? e : first;
            }
        }
        throw first;
    }
}
