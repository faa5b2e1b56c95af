package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiMessage;

/** The result of a {@link ClientRequest}. */
public final class ClientResponse extends EnclosingMessage {
    /** Determines what the gateway does for the client. */
    public enum Outcome {
        /** The client receives the response. */
        RESPONDED(0),
        /** The client receives nothing, because it requested no response. */
        SILENT(1),
        /** The client's connection is closed. */
        CLOSED(2),
        /** This broker has no capacity for the request, which had no effect. */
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
            throw new MalformedException("unknown outcome " + code);
        }
    }

    private Outcome outcome = Outcome.SILENT;
    private String reason = "";
    private int muteMs;
    private long rejection;
    private short key;
    private short version;
    private Optional<ApiMessage> response = Optional.empty();

    public ClientResponse() {
        super(ReplicationApis.CLIENT_REQUEST);
    }

    /**
     * Wraps a response for the client and takes ownership of it.
     *
     * @param muteMs the time for which the client's next requests must wait
     */
    public static ClientResponse of(short version, ApiMessage response, int muteMs) {
        ClientResponse created = new ClientResponse();
        created.outcome = Outcome.RESPONDED;
        created.muteMs = muteMs;
        created.key = response.apiKey();
        created.version = version;
        created.response = Optional.of(response);
        return created;
    }

    /**
     * Creates the result of a request that has no response.
     *
     * @param reason the reason, or an empty string
     */
    public static ClientResponse without(Outcome outcome, String reason) {
        ClientResponse created = new ClientResponse();
        created.outcome = outcome;
        created.reason = reason;
        return created;
    }

    /**
     * Reports that a request was rejected unprocessed, and that all further requests of the client will be too until
     * its gateway acknowledges the rejection.
     *
     * @param rejection the number of the rejection, which is greater than all earlier ones
     */
    public static ClientResponse busy(long rejection) {
        ClientResponse created = without(Outcome.BUSY, "");
        created.rejection = rejection;
        return created;
    }

    public Outcome outcome() {
        return outcome;
    }

    public String reason() {
        return reason;
    }

    /** Returns the number of the rejection that the gateway must acknowledge, or 0 if there is none. */
    public long rejection() {
        return rejection;
    }

    public int muteMs() {
        return muteMs;
    }

    /** Returns the response if the outcome is {@link Outcome#RESPONDED}. Its records reference the received buffer. */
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
        response = outcome == Outcome.RESPONDED ? Optional.of(newResponse(key, version)) : Optional.empty();
        return response;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeByte(outcome.code);
        out.writeString(reason);
        out.writeVarint(muteMs);
        out.writeVarlong(rejection);
        out.writeInt16(key);
        out.writeInt16(version);
    }

    @Override
    protected void decode(ByteReader in) {
        outcome = Outcome.of(in.readByte());
        reason = in.readString();
        muteMs = in.readVarint();
        rejection = in.readVarlong();
        key = in.readInt16();
        version = in.readInt16();
    }
}
