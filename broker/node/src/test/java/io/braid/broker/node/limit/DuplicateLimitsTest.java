package io.braid.broker.node.limit;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.braid.broker.node.Limit;
import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.RawConnection;
import io.braid.protocol.DuplicateKeys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The limit on duplicate entries in a request, on a node with a small heap. */
class DuplicateLimitsTest {
    @Test
    @Limit(
            kind = Limit.Kind.INPUT,
            of =
                    "Duplicate entries in a request's list of topics, partitions, groups, protocols or settings, where Kafka's protocol indexes the list",
            value = DuplicateKeys.MAX_DUPLICATES,
            unit = "entries",
            error = "The connection is closed, with a log line")
    void requestWithTooManyDuplicatesClosesOnlyItsConnection(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("node.log");
        try (NodeProcess node = NodeProcess.start(
                        List.of("-Xmx256m"), ProcessBuilder.Redirect.to(log.toFile()), directory.resolve("data"));
                RawConnection connection = new RawConnection(node.port());
                Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + node.port()))) {
            connection.send(
                    ApiKeys.DELETE_GROUPS,
                    2,
                    new DeleteGroupsRequestData().setGroupsNames(Collections.nCopies(20_001, "g")));

            assertTrue(connection.isClosedByPeer());
            assertFalse(admin.describeCluster().nodes().get().isEmpty());
        }
        String lines = Files.readString(log);
        assertTrue(lines.contains("groups_names has 20000 duplicate entries, but the limit is 200"), lines);
    }
}
