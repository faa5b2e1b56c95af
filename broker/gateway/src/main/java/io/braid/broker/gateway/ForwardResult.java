package io.braid.broker.gateway;

import io.braid.broker.peer.ClientResponse;
import io.braid.protocol.network.LeasedResponse;
import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiMessage;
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

    /** Converts another broker's response. */
    static ForwardResult of(LeasedResponse leased) {
        ClientResponse response = (ClientResponse) leased.body();
        switch (response.outcome()) {
            case RESPONDED -> {
                ApiMessage reply = response.response().orElseThrow();
                if (reply instanceof FetchResponseData fetched) {
                    own(fetched, leased);
                } else {
                    leased.release(); // only fetched records reference the frame
                }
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

    /** Releases the frame once all its records have been sent or dropped. */
    private static void own(FetchResponseData fetched, LeasedResponse frame) {
        List<PartitionData> full = new ArrayList<>();
        for (FetchableTopicResponse topic : fetched.responses()) {
            for (PartitionData partition : topic.partitions()) {
                if (partition.records() instanceof MemoryRecords records && records.sizeInBytes() > 0) {
                    full.add(partition);
                } else {
                    partition.setRecords(FetchedRecords.EMPTY);
                }
            }
        }
        if (full.isEmpty()) {
            frame.release();
            return;
        }
        AtomicInteger left = new AtomicInteger(full.size());
        for (PartitionData partition : full) {
            MemoryRecords records = (MemoryRecords) partition.records();
            partition.setRecords(FetchedRecords.of(List.of(
                    new FetchedRecords.Bytes(Unpooled.wrappedBuffer(records.buffer())),
                    new FetchedRecords.WhenSent(() -> {
                        if (left.decrementAndGet() == 0) {
                            frame.release();
                        }
                    }))));
        }
    }
}
