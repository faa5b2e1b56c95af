package io.braid.cli.node;

import io.braid.cli.console.Console;
import java.io.IOException;
import java.util.Map;

/**
 * Tells systemd that the node serves, if a service of {@code Type=notify} has started it. Its socket takes datagrams, which Java does
 * not send by such sockets, so systemd's own command does it.
 */
final class ServiceManager {
    private static final String SOCKET = "NOTIFY_SOCKET";

    private ServiceManager() {}

    static void tellReady(Map<String, String> environment, Console console) {
        if (!environment.containsKey(SOCKET)) {
            return;
        }
        try {
            Process telling = new ProcessBuilder("systemd-notify", "--ready")
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            var unused = telling.onExit().thenAccept(ended -> {
                if (ended.exitValue() != 0) {
                    console.error("systemd-notify failed: systemd does not know that the node serves");
                }
            });
        } catch (IOException e) {
            console.error("systemd does not know that the node serves: " + e.getMessage());
        }
    }
}
