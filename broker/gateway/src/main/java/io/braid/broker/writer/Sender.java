package io.braid.broker.writer;

import io.braid.broker.access.Caller;
import io.braid.protocol.Principal;
import io.netty.util.concurrent.EventExecutor;
import java.net.InetAddress;
import java.util.function.IntConsumer;

/**
 * The client for which the writer works.
 *
 * @param caller the user whose permissions and quotas apply
 * @param loop the thread on which the client's futures complete
 * @param throttle receives the time in milliseconds for which a quota requires the client to pause
 */
public record Sender(Caller caller, EventExecutor loop, IntConsumer throttle) {
    /** The part of a caller on which ACLs and quotas depend. Only senders with equal accounts share a request. */
    record Account(Principal principal, InetAddress host, String clientId) {}

    Account account() {
        return new Account(caller.principal(), caller.remoteAddress().getAddress(), caller.clientId());
    }
}
