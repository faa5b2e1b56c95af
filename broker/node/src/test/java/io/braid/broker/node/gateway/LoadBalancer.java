package io.braid.broker.node.gateway;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A TCP load balancer that forwards each connection to the next node that accepts it. */
final class LoadBalancer implements AutoCloseable {
    private final ServerSocket listener;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();

    LoadBalancer() throws IOException {
        listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    }

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    /** Starts accepting connections and forwarding them to these addresses. */
    void serve(List<String> nodes) {
        start(() -> {
            for (int next = 0; !listener.isClosed(); next++) {
                accept(nodes, next);
            }
        });
    }

    private static void start(Runnable action) {
        Thread thread = new Thread(action, "load-balancer");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept(List<String> nodes, int first) {
        try {
            Socket client = listener.accept();
            open.add(client);
            for (int i = 0; i < nodes.size(); i++) {
                String node = nodes.get((first + i) % nodes.size());
                if (join(client, node)) {
                    return;
                }
            }
            close(client);
        } catch (IOException e) {
            // The balancer was closed or the client disconnected.
        }
    }

    private boolean join(Socket client, String node) {
        int colon = node.indexOf(':');
        try {
            Socket server = new Socket(node.substring(0, colon), Integer.parseInt(node.substring(colon + 1)));
            open.add(server);
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            start(() -> relay(client, server));
            start(() -> relay(server, client));
            return true;
        } catch (IOException e) {
            return false; // the node is down
        }
    }

    private void relay(Socket from, Socket to) {
        try {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException e) {
            // Closing both sockets notifies the other side.
        }
        close(from);
        close(to);
    }

    private void close(Socket socket) {
        open.remove(socket);
        try {
            socket.close();
        } catch (IOException e) {
            // The socket is discarded anyway.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        open.forEach(this::close);
    }
}
