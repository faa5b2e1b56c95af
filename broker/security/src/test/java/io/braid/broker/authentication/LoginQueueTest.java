package io.braid.broker.authentication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class LoginQueueTest {
    private static final int SHARE = LoginQueue.MAX_ADDRESS_BYTES - LoginQueue.OVERHEAD_BYTES;

    private final List<Runnable> tasks = new ArrayList<>();
    private final List<String> checked = new ArrayList<>();
    private final LoginQueue queue = new LoginQueue(tasks::add);

    private static InetAddress address(int last) throws UnknownHostException {
        return InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) last});
    }

    private void submit(int from, int bytes, String name) throws UnknownHostException {
        queue.submit(address(from), bytes, () -> checked.add(name));
    }

    private void runAll() {
        tasks.forEach(Runnable::run);
        tasks.clear();
    }

    @Test
    void addressesAreServedRoundRobin() throws Exception {
        submit(1, 10, "a1");
        submit(1, 10, "a2");
        submit(1, 10, "a3");
        submit(2, 10, "b1");

        runAll();

        assertThat(checked).containsExactly("a1", "b1", "a2", "a3");
    }

    @Test
    void anAddressFillsOnlyItsShareAndChecksFreeTheSpace() throws Exception {
        submit(1, SHARE, "a");
        assertThatThrownBy(() -> submit(1, 0, "over the share")).isInstanceOf(RejectedExecutionException.class);
        submit(2, SHARE, "b");
        assertThatThrownBy(() -> submit(3, 0, "over the total")).isInstanceOf(RejectedExecutionException.class);

        runAll();
        submit(1, SHARE, "c");
        runAll();

        assertThat(checked).containsExactly("a", "b", "c");
    }

    @Test
    void aLoginThatWaitsForKeysHoldsSpaceButNoThread() throws Exception {
        CompletableFuture<Void> keys = new CompletableFuture<>();
        queue.submitAfter(keys, address(1), SHARE / 2, () -> checked.add("token"));
        assertThatThrownBy(() -> submit(1, SHARE, "large")).isInstanceOf(RejectedExecutionException.class);
        submit(1, 10, "password");

        runAll();
        keys.complete(null);
        runAll();

        assertThat(checked).containsExactly("password", "token");
    }
}
