package io.braid.broker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.Principal;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.ReplySink;
import io.braid.protocol.network.RequestContext;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

class QuotaBackpressureTest implements ReplySink {
    private final EmbeddedChannel loop = new EmbeddedChannel();
    private long nowMs;
    private long mutedUntilMs;

    @Test
    void onlyAClientFarOverItsQuotaIsMutedWhileItsRequestIsInFlight() {
        loop.freezeTime();
        ConnectionState connection = new ConnectionState(
                1,
                "GATE",
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
                Principal.ANONYMOUS,
                loop.eventLoop());
        RequestContext request =
                new RequestContext(connection, (short) 0, (short) 9, "app", new ProduceRequestData(), this);
        QuotaBackpressure backpressure = new QuotaBackpressure(connection);

        backpressure.onSent(request);
        backpressure.onServed(20);
        backpressure.onSent(request);
        assertThat(isMutedAfter(0)).isFalse();

        backpressure.onServed(1_000);
        backpressure.onSent(request);
        assertThat(isMutedAfter(0)).isTrue();
        assertThat(isMutedAfter(5_000)).isTrue();

        backpressure.onServed(0);
        backpressure.onSent(request);
        assertThat(isMutedAfter(200)).isFalse();
    }

    private boolean isMutedAfter(long ms) {
        for (long end = nowMs + ms; nowMs < end; ) {
            nowMs += 100;
            loop.advanceTimeBy(100, TimeUnit.MILLISECONDS);
            loop.runPendingTasks();
        }
        return nowMs < mutedUntilMs;
    }

    @Override
    public void mute(int ms) {
        mutedUntilMs = nowMs + ms;
    }

    @Override
    public void reply(RequestContext request, ApiMessage response) {}

    @Override
    public void replyNothing(RequestContext request) {}

    @Override
    public void close(RequestContext request, String reason) {}
}
