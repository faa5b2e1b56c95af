package io.braid.quorum.raft;

import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election as soon as the leader's process has died, instead of after the election timeout.
 *
 * <p>The evidence is that the leader's stream of entries breaks and that its port no longer accepts connections. The
 * kernel accepts those even for a stalled process, so load cannot cause an election. In any doubt, the timeout applies.
 * Thread-safe.
 */
final class LeaderLoss implements RaftInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderLoss.class);

    /** The address of a killed container disappears, so nothing rejects the connection. */
    private static final int CONNECT_TIMEOUT_MS = 250;

    private static final int READ_TIMEOUT_MS = 100;
    private final AtomicBoolean checking = new AtomicBoolean();
    private final AtomicBoolean warm = new AtomicBoolean();
    private volatile RaftServer server;

    @Override
    public void serve(RaftServer opened) {
        server = opened;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private RaftPeerId leader;
            private long term;

            @Override
            public void onMessage(Q message) {
                super.onMessage(message);
                if (leader == null && message instanceof AppendEntriesRequestProto request) {
                    leader = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
                    term = request.getLeaderTerm();
                    if (warm.compareAndSet(false, true)) {
                        Succession.warmUp(server, leader);
                    }
                }
            }

            @Override
            public void onCancel() {
                if (leader != null && checking.compareAndSet(false, true)) {
                    Succession.NEW_THREAD.execute(() -> check(leader, term));
                }
                super.onCancel();
            }
        };
    }

    private void check(RaftPeerId leader, long term) {
        try {
            RaftServer.Division division = server.getDivision(RaftSetup.GROUP);
            RaftPeer peer = division.getRaftConf().getPeer(leader);
            if (peer == null
                    || !division.getInfo().isAlive()
                    || division.getInfo().getCurrentTerm() != term
                    || isListening(RaftSetup.voter(peer))) {
                return;
            }
            Succession succession = new Succession(division, leader, term);
            if (succession.isSuccessor()) {
                succession.startElection();
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("cannot start an early election; waiting for the election timeout", e);
        } finally {
            checking.set(false);
        }
    }

    /** Returns whether a voter's port keeps a new connection open. A proxy in front of a dead process closes it. */
    static boolean isListening(Voter voter) {
        return NodeRuntime.SYSTEM.names().resolve(voter.host()).exceptionally(unknown -> List.of()).join().stream()
                .anyMatch(address -> isListening(new InetSocketAddress(address, voter.port())));
    }

    private static boolean isListening(InetSocketAddress address) {
        Socket socket = new Socket();
        try (socket) {
            socket.connect(address, CONNECT_TIMEOUT_MS);
            socket.setSoTimeout(READ_TIMEOUT_MS);
            return socket.getInputStream().read() >= 0;
        } catch (SocketTimeoutException e) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }
}
