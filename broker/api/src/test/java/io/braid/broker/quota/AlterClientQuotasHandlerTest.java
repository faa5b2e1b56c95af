package io.braid.broker.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.MetadataSource;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.image.ClusterImage;
import io.braid.protocol.Principal;
import io.braid.protocol.runtime.NodeRuntime;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.junit.jupiter.api.Test;

class AlterClientQuotasHandlerTest {

    /** A cluster that may contain brokers of older releases. */
    private static final class OldCluster implements MetadataSource {
        @Override
        public ClusterImage image() {
            return ClusterImage.EMPTY;
        }

        @Override
        public NodeRuntime runtime() {
            return NodeRuntime.SYSTEM;
        }

        @Override
        public CompletableFuture<CommandResult> submit(Command command) {
            throw new AssertionError("unexpected command: " + command);
        }
    }

    @Test
    void storedBytesQuotaRequiresUpgradedCluster() {
        var handler = new AlterClientQuotasHandler(new OldCluster());
        var request = new AlterClientQuotasRequestData()
                .setEntries(List.of(new EntryData()
                        .setEntity(List.of(
                                new EntityData().setEntityType("topic-prefix").setEntityName("shop.")))
                        .setOps(List.of(new OpData().setKey("stored_bytes").setValue(1e9)))));
        var caller = new Caller(Principal.ANONYMOUS, "", InetSocketAddress.createUnresolved("localhost", 1), "");

        assertThat(handler.respond(caller, (short) 1, request)
                        .join()
                        .entries()
                        .get(0)
                        .errorMessage())
                .isEqualTo("Quota stored_bytes needs metadata.version 8; upgrade every node to this release, then run"
                        + " braid features upgrade");
    }
}
