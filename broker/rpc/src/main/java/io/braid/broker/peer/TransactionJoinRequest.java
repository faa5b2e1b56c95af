package io.braid.broker.peer;

import io.braid.broker.transaction.Join;
import io.braid.broker.transaction.Participant;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;

/** Asks the transaction coordinator to add a {@link Participant} to a transaction. Sent by its leader. */
public final class TransactionJoinRequest extends ReplicationMessage {
    private static final int ANNOUNCED = 1;
    private static final int MOVED = 2;

    private String clusterId = "";
    private Join join = new Join("", -1, (short) -1, Participant.shard(0), false);

    public TransactionJoinRequest() {
        super(ReplicationApis.TRANSACTION_JOIN);
    }

    /**
     * Creates a request.
     *
     * @param clusterId the sender's cluster id; requests from other clusters are rejected
     */
    public TransactionJoinRequest(String clusterId, Join join) {
        this();
        this.clusterId = clusterId;
        this.join = join;
    }

    public String clusterId() {
        return clusterId;
    }

    public Join join() {
        return join;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(clusterId);
        out.writeString(join.transactionalId());
        out.writeSigned(join.producerId());
        out.writeSigned(join.producerEpoch());
        TransactionCodecs.writeParticipant(out, join.participant());
        out.writeByte((join.announced() ? ANNOUNCED : 0) | (join.moved() ? MOVED : 0));
    }

    @Override
    protected void decode(ByteReader in) {
        clusterId = in.readString();
        String transactionalId = in.readString();
        long producerId = in.readSigned();
        short epoch = (short) in.readSigned();
        Participant participant = TransactionCodecs.readParticipant(in);
        int flags = in.readByte();
        join = new Join(
                transactionalId, producerId, epoch, participant, (flags & ANNOUNCED) != 0, (flags & MOVED) != 0);
    }
}
