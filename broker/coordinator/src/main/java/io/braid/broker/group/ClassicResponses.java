package io.braid.broker.group;

import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Builds the classic protocol responses that several classes share. */
public final class ClassicResponses {
    private static final int NO_GENERATION = -1;

    private ClassicResponses() {}

    public static JoinGroupResponseData joinFailed(String memberId, Errors error) {
        return new JoinGroupResponseData()
                .setErrorCode(error.code())
                .setGenerationId(NO_GENERATION)
                .setProtocolName(null)
                .setLeader("")
                .setMemberId(memberId);
    }
}
