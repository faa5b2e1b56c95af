package io.braid.quorum.raft;

import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/** Intercepts the Raft requests that other voters send to this one. */
interface RaftInterceptor extends ServerInterceptor {
    /** Called before the server's port is opened. */
    void serve(RaftServer opened);
}
