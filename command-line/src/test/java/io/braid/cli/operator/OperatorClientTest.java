package io.braid.cli.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestNode;
import io.braid.cli.CommandLineRun;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class OperatorClientTest {
    @Test
    void unresponsiveBrokerIsSkipped(@TempDir Path data) throws Exception {
        try (TestNode node = TestNode.start(data);
                ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            String both = "127.0.0.1:" + silent.getLocalPort() + "," + node.bootstrap();

            CommandLineRun run = CommandLineRun.of("brokers", "cordon", "1", "--timeout", "2", "--bootstrap", both);

            assertThat(run).isEqualTo(new CommandLineRun(0, "cordoned broker 1\n", ""));
        }
    }
}
