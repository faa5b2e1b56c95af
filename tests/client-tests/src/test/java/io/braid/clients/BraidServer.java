package io.braid.clients;

import io.braid.broker.BraidNode;
import io.braid.broker.config.NodeConfig;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** A Braid node in this JVM, on free ports of the loopback interface. */
final class BraidServer implements AutoCloseable {
    private final BraidNode node;

    private BraidServer(BraidNode node) {
        this.node = node;
    }

    /** @param settings alternating keys and values that override the test defaults */
    static BraidServer start(Path data, String... settings) throws Exception {
        Map<String, String> texts = new HashMap<>(Map.of(
                "log.dirs", data.toString(),
                "listeners", "PLAINTEXT://127.0.0.1:0",
                "controller.listener", "127.0.0.1:0",
                "raft.listener", "127.0.0.1:0",
                "inter.broker.listener", "127.0.0.1:0",
                "admin.listener", "127.0.0.1:0"));
        for (int i = 0; i < settings.length; i += 2) {
            texts.put(settings[i], settings[i + 1]);
        }
        return new BraidServer(BraidNode.start(NodeConfig.parse(texts)));
    }

    String bootstrap() {
        return address(0);
    }

    /** Returns the address of a listener, by its position in the configuration. */
    String address(int listener) {
        var at = node.kafkaAddresses().get(listener);
        return at.getAddress().getHostAddress() + ":" + at.getPort();
    }

    /** Returns the host and port of the console. */
    String adminAddress() {
        return node.readyLine(0).replaceAll(".* admin=([^ ]*) .*", "$1");
    }

    String mqttAddress() {
        return node.readyLine(0).replaceAll(".* mqtt=([^ ]*) .*", "$1");
    }

    @Override
    public void close() {
        node.close();
    }
}
