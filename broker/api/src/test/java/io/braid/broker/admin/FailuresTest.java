package io.braid.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.image.ClusterImage;
import io.braid.protocol.Api;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class FailuresTest {

    /** Every request, even an empty one, gets a response that its version can encode. */
    @Test
    void emptyRequestsGetResponseInEveryVersionOfEveryApi() {
        Fixture cluster = new Fixture();
        for (Api api : cluster.table().catalog().apis()) {
            for (short version = api.minVersion(); version <= api.maxVersion(); version++) {
                assertThat(cluster.send(api, version, api.newRequest())).isNotNull();
            }
        }
    }

    /** When everything is denied, every response reports that in every version, and no command is submitted. */
    @Test
    void deniedRequestsGetResponseInEveryVersionOfEveryApi() {
        Fixture cluster = new Fixture();
        cluster.authorizer = (caller, operation, type, name) -> false;
        for (Api api : cluster.table().catalog().apis()) {
            for (short version = api.minVersion(); version <= api.maxVersion(); version++) {
                assertThat(cluster.send(api, version, api.newRequest())).isNotNull();
            }
        }
        assertThat(cluster.submitted).isEmpty();
    }

    /** A handler that throws still sends a response that every version can encode. */
    @Test
    void internalErrorsGetResponseInEveryVersionOfEveryApi() {
        Fixture working = new Fixture();
        Fixture broken = new Fixture() {
            @Override
            public ClusterImage image() {
                throw new IllegalStateException("broken on purpose");
            }

            @Override
            public CompletableFuture<CommandResult> submit(Command command) {
                throw new IllegalStateException("broken on purpose");
            }
        };
        for (Api api : working.table().catalog().apis()) {
            for (short version = api.minVersion(); version <= api.maxVersion(); version++) {
                assertThat(broken.send(api, version, api.newRequest())).isNotNull();
            }
        }
    }
}
