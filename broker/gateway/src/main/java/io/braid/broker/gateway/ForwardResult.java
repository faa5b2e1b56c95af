package io.braid.broker.gateway;

import io.braid.broker.peer.ClientResponse;
import io.braid.protocol.network.LeasedResponse;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * The result of forwarding one part of a client's request.
 *
 * @param response present for {@link Result#RESPONDED}; the receiver owns its records
 * @param muteMs the time that the client's next requests must wait
 * @param reason why the client's connection must close
 * @param rejectionId the rejection that the gateway must acknowledge before the broker accepts another request, or
 *     0
 */
record ForwardResult(Result result, Optional<ApiMessage> response, int muteMs, String reason, long rejectionId) {
    enum Result {
        RESPONDED,
        /** The part was processed and has no response. */
        SILENT,
        /** The client's connection must close. */
        CLOSED,
        /** The part was not processed. */
        UNSENT,
        /** The response was lost; the part may have taken effect. */
        LOST
    }

    static ForwardResult responded(ApiMessage response, int muteMs) {
        return new ForwardResult(Result.RESPONDED, Optional.of(response), muteMs, "", 0);
    }

    static ForwardResult without(Result result) {
        return new ForwardResult(result, Optional.empty(), 0, "", 0);
    }

    static ForwardResult closed(String reason) {
        return new ForwardResult(Result.CLOSED, Optional.empty(), 0, reason, 0);
    }

    /** Makes the client's next requests wait for at least {@link #muteMs}. */
    void mute(RequestContext request) {
        if (muteMs > request.muteMs()) {
            request.muteAfterResponse(muteMs);
        }
    }

    /** Converts another broker's response. */
    static ForwardResult of(LeasedResponse leased) {
        ClientResponse response = (ClientResponse) leased.body();
        switch (response.outcome()) {
            case RESPONDED -> {
                ApiMessage reply = response.response().orElseThrow();
                SharedFrame frame = new SharedFrame(leased);
                if (reply instanceof FetchResponseData fetched) {
                    for (var topic : fetched.responses()) {
                        topic.partitions().forEach(p -> p.setRecords(frame.retain(p.records())));
                    }
                } else if (reply instanceof ShareFetchResponseData fetched) {
                    for (var topic : fetched.responses()) {
                        topic.partitions().forEach(p -> p.setRecords(frame.retain(p.records())));
                    }
                }
                frame.release(); // only fetched records reference the frame
                return responded(reply, response.muteMs());
            }
            case SILENT -> {
                leased.release();
                return without(Result.SILENT);
            }
            case CLOSED -> {
                leased.release();
                return closed(response.reason());
            }
            default -> {
                leased.release();
                return new ForwardResult(Result.UNSENT, Optional.empty(), 0, "", response.rejection());
            }
        }
    }

    /** Releases a frame once all its records have been sent or dropped. Thread-safe. */
    private static final class SharedFrame {
        private final LeasedResponse frame;
        private final AtomicInteger references = new AtomicInteger(1);

        SharedFrame(LeasedResponse frame) {
            this.frame = frame;
        }

        FetchedRecords retain(BaseRecords received) {
            if (!(received instanceof MemoryRecords records) || records.sizeInBytes() == 0) {
                return FetchedRecords.EMPTY;
            }
            references.incrementAndGet();
            return FetchedRecords.of(List.of(
                    new FetchedRecords.Bytes(Unpooled.wrappedBuffer(records.buffer())),
                    new FetchedRecords.WhenSent(this::release)));
        }

        void release() {
            if (references.decrementAndGet() == 0) {
                frame.release();
            }
        }
    }
}
