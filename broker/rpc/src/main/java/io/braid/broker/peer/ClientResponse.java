package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiMessage;

/** What became of a {@link ClientRequest}. */
public final class ClientResponse extends EnclosingMessage {
    /** What the client is to get. */
    public enum Outcome {
        /** The response. */
        ANSWERED(0),
        /** Nothing, as it asked for no answer. */
        SILENT(1),
        /** The end of its connection. */
        CLOSED(2),
        /** This broker has no room for the request, which had no effect. */
        BUSY(3);

        private final int code;

        Outcome(int code) {
            this.code = code;
        }

        private static Outcome of(int code) {
            for (Outcome outcome : values()) {
                if (outcome.code == code) {
                    return outcome;
                }
            }
            throw new MalformedException("no outcome " + code);
        }
    }

    private Outcome outcome = Outcome.SILENT;
    private String reason = "";
    private int muteMs;
    private long refusal;
    private short key;
    private short version;
    private Optional<ApiMessage> response = Optional.empty();

    public ClientResponse() {
        super(ReplicationApis.CLIENT_REQUEST);
    }

    /**
     * The response to the client, which is taken over.
     *
     * @param muteMs how long the client's next requests have to wait
     */
    public static ClientResponse of(short version, ApiMessage response, int muteMs) {
        ClientResponse made = new ClientResponse();
        made.outcome = Outcome.ANSWERED;
        made.muteMs = muteMs;
        made.key = response.apiKey();
        made.version = version;
        made.response = Optional.of(response);
        return made;
    }

    /**
     * Says what became of a request that has no response.
     *
     * @param reason why, "" when there is nothing to say
     */
    public static ClientResponse without(Outcome outcome, String reason) {
        ClientResponse made = new ClientResponse();
        made.outcome = outcome;
        made.reason = reason;
        return made;
    }

    /**
     * Says that a request was not looked at, and that none of the client is until its gateway has said that it knows.
     *
     * @param refusal greater than those before it
     */
    public static ClientResponse busy(long refusal) {
        ClientResponse made = without(Outcome.BUSY, "");
        made.refusal = refusal;
        return made;
    }

    public Outcome outcome() {
        return outcome;
    }

    public String reason() {
        return reason;
    }

    /** What the gateway has to know, 0 for nothing. */
    public long refusal() {
        return refusal;
    }

    public int muteMs() {
        return muteMs;
    }

    /** Present if {@link Outcome#ANSWERED}. Records in it are views of what was received. */
    public Optional<ApiMessage> response() {
        return response;
    }

    @Override
    Optional<ApiMessage> enclosed() {
        return response;
    }

    @Override
    short enclosedVersion() {
        return version;
    }

    @Override
    Optional<ApiMessage> begin() {
        response = outcome == Outcome.ANSWERED ? Optional.of(newResponse(key, version)) : Optional.empty();
        return response;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeByte(outcome.code);
        out.writeString(reason);
        out.writeVarint(muteMs);
        out.writeVarlong(refusal);
        out.writeInt16(key);
        out.writeInt16(version);
    }

    @Override
    protected void decode(ByteReader in) {
        outcome = Outcome.of(in.readByte());
        reason = in.readString();
        muteMs = in.readVarint();
        refusal = in.readVarlong();
        key = in.readInt16();
        version = in.readInt16();
    }
}
