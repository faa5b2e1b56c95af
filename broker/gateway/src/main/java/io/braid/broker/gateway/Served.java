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
 * @param result the kind of result
 * @param answer present for {@link Result#ANSWERED}; the receiver owns its records
 * @param muteMs the time that the client's next requests must wait
 * @param reason why the client's connection must close
 * @param refusal the rejection to acknowledge before the broker accepts another request, or 0
 */
record Served(Result result, Optional<ApiMessage> answer, int muteMs, String reason, long refusal) {
    enum Result {
        ANSWERED,
        /** The part was processed and has no response. */
        SILENT,
        /** The client's connection must close. */
        CLOSED,
        /** The part was not processed. */
        UNSENT,
        /** The response was lost; the part may have taken effect. */
        LOST
    }

    static Served answered(ApiMessage answer, int muteMs) {
        return new Served(Result.ANSWERED, Optional.of(answer), muteMs, "", 0);
    }

    static Served without(Result result) {
        return new Served(result, Optional.empty(), 0, "", 0);
    }

    static Served closed(String reason) {
        return new Served(Result.CLOSED, Optional.empty(), 0, reason, 0);
    }

    /** Converts another broker's response. */
    static Served of(LeasedResponse leased) {
        ClientResponse response = (ClientResponse) leased.body();
        switch (response.outcome()) {
            case ANSWERED -> {
                ApiMessage answer = response.response().orElseThrow();
                if (answer instanceof FetchResponseData fetched) {
                    own(fetched, leased);
                } else {
                    leased.release(); // only fetched records reference the frame
                }
                return answered(answer, response.muteMs());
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
                return new Served(Result.UNSENT, Optional.empty(), 0, "", response.refusal());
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
