package io.braid.quorum.raft;

import io.braid.protocol.runtime.NodeRuntime;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.NameResolverProvider;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusOr;

/**
 * Resolves the names of voters for Ratis's gRPC with the node's resolver, which keeps the last addresses while the name
 * server is unavailable. An election opens new connections, so it would otherwise depend on the name server. Stateless.
 */
final class VoterNames extends NameResolverProvider {
    private final NodeRuntime runtime;

    VoterNames(NodeRuntime runtime) {
        this.runtime = runtime;
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    /** Returns more than the 5 of gRPC's own resolver. */
    @Override
    protected int priority() {
        return 6;
    }

    @Override
    public String getDefaultScheme() {
        return "dns";
    }

    /** Creates the resolver for a target of the form {@code dns:///host:port}. */
    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args args) {
        return new OneVoter(target.getPath().substring(1), args);
    }

    /** Owned by the synchronization context of its channel. */
    private final class OneVoter extends NameResolver {
        private final String host;
        private final int port;
        private final Args args;
        private Listener2 listener; // null after the shutdown
        private List<InetAddress> reported;

        OneVoter(String address, Args args) {
            int colon = address.lastIndexOf(':');
            this.host = address.substring(0, colon).replaceAll("[\\[\\]]", "");
            this.port = Integer.parseInt(address.substring(colon + 1));
            this.args = args;
        }

        @Override
        public String getServiceAuthority() {
            return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
        }

        @Override
        public void start(Listener2 channel) {
            listener = channel;
            refresh();
        }

        @Override
        public void refresh() {
            var unused =
                    runtime.names().resolve(host).whenCompleteAsync(this::report, args.getSynchronizationContext());
        }

        /** Skips unchanged addresses, because each failed connection requests a refresh. */
        private void report(List<InetAddress> addresses, Throwable failure) {
            if (listener == null || (failure == null && addresses.equals(reported))) {
                return;
            }
            reported = addresses;
            StatusOr<List<EquivalentAddressGroup>> result = failure == null
                    ? StatusOr.fromValue(addresses.stream()
                            .map(address -> new EquivalentAddressGroup(new InetSocketAddress(address, port)))
                            .toList())
                    : StatusOr.fromStatus(Status.UNAVAILABLE
                            .withDescription("cannot resolve " + host)
                            .withCause(failure));
            var unused = listener.onResult2(
                    ResolutionResult.newBuilder().setAddressesOrError(result).build());
        }

        @Override
        public void shutdown() {
            listener = null;
        }
    }
}
