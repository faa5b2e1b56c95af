package io.braid.broker.peer;

import io.braid.broker.transaction.Participant;
import io.braid.broker.transaction.TransactionEnd;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import java.util.List;
import java.util.Objects;

/**
 * The coordinator's notification that a transaction has ended, for all participants that the receiving broker leads.
 */
public final class TransactionEndRequest extends ReplicationMessage {
    private String clusterId = "";
    private TransactionEnd end = new TransactionEnd(-1, (short) -1, false, -1);
    private List<Recipient> recipients = List.of();

    /**
     * A participant to notify.
     *
     * @param leaderEpoch the leader epoch of the participant's shard, as the coordinator knows it
     */
    public record Recipient(Participant participant, int leaderEpoch) {
        public Recipient {
            Objects.requireNonNull(participant);
        }
    }

    public TransactionEndRequest() {
        super(ReplicationApis.TRANSACTION_END);
    }

    /**
     * Creates a request.
     *
     * @param clusterId the sender's cluster id; requests from other clusters are rejected
     */
    public TransactionEndRequest(String clusterId, TransactionEnd end, List<Recipient> recipients) {
        this();
        this.clusterId = clusterId;
        this.end = end;
        this.recipients = List.copyOf(recipients);
    }

    public String clusterId() {
        return clusterId;
    }

    public TransactionEnd end() {
        return end;
    }

    public List<Recipient> recipients() {
        return recipients;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(clusterId);
        out.writeSigned(end.producerId());
        out.writeSigned(end.producerEpoch());
        out.writeBoolean(end.commit());
        out.writeSigned(end.stamp());
        out.writeList(recipients, (to, one) -> {
            writeParticipant(to, one.participant());
            to.writeSigned(one.leaderEpoch());
        });
    }

    @Override
    protected void decode(ByteReader in) {
        clusterId = in.readString();
        end = new TransactionEnd(in.readSigned(), (short) in.readSigned(), in.readBoolean(), in.readSigned());
        recipients = in.readList(from -> new Recipient(readParticipant(from), from.readSignedInt()));
    }

    static void writeParticipant(ByteWriter out, Participant participant) {
        out.writeByte(participant.kind().number());
        out.writeVarint(participant.id());
    }

    static Participant readParticipant(ByteReader in) {
        byte number = in.readByte();
        int id = in.readVarint();
        for (Participant.Kind kind : Participant.Kind.values()) {
            if (kind.number() == number && id >= 0) {
                return new Participant(kind, id);
            }
        }
        throw new MalformedException("invalid participant kind " + number + " or id " + id);
    }
}
