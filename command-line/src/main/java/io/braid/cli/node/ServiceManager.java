package io.braid.cli.node;

import io.braid.cli.console.Console;
import java.io.IOException;
import java.util.Map;

/**
 * Notifies systemd that the node is ready, if it runs as a {@code Type=notify} service. The notification socket is a
 * Unix datagram socket, which Java does not support, so this class runs {@code systemd-notify}.
 */
final class ServiceManager {
    private static final String SOCKET = "NOTIFY_SOCKET";

    private ServiceManager() {}

    static void notifyReady(Map<String, String> environment, Console console) {
        if (!environment.containsKey(SOCKET)) {
            return;
        }
        try {
            Process notifier = new ProcessBuilder("systemd-notify", "--ready")
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            var unused = notifier.onExit().thenAccept(ended -> {
                if (ended.exitValue() != 0) {
                    console.error("cannot notify systemd that the node is ready: systemd-notify failed");
                }
            });
        } catch (IOException e) {
            console.error("cannot notify systemd that the node is ready: " + e.getMessage());
        }
    }
}
