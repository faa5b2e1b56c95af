package io.braid.quorum.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.runtime.NodeRuntime;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.NameResolverRegistry;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.junit.jupiter.api.Test;

class VoterNamesTest {
    @Test
    void ratisUsesTheNodesResolver() {
        var unused = new RepeatingGrpc();
        assertThat(NameResolverRegistry.getDefaultRegistry().getProviderForScheme("dns"))
                .isInstanceOf(VoterNames.class);
    }

    @Test
    @SuppressWarnings("deprecation") // the alternative changes the registry that other tests use
    void newChannelReachesAVoterWithoutTheNameServer() throws Exception {
        AtomicBoolean available = new AtomicBoolean(true);
        VoterNames names = new VoterNames(NodeRuntime.SYSTEM.withNames(host -> {
            if (!available.getAndSet(false)) {
                throw new UnknownHostException(host + ": Temporary failure in name resolution");
            }
            return List.of(InetAddress.getLoopbackAddress());
        }));
        try (ServerSocket voter = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            voter.setSoTimeout(60_000);
            for (int i = 0; i < 2; i++) {
                ManagedChannel channel = NettyChannelBuilder.forTarget("voter.invalid:" + voter.getLocalPort())
                        .nameResolverFactory(names)
                        .usePlaintext()
                        .build();
                var unused = channel.getState(true);
                try (Socket accepted = voter.accept()) {
                    assertThat(accepted.getInputStream().read()).isNotNegative();
                    assertThat(channel.authority()).isEqualTo("voter.invalid:" + voter.getLocalPort());
                } finally {
                    channel.shutdownNow();
                }
            }
        }
    }
}
