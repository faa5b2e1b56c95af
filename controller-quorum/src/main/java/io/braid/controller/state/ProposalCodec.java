package io.braid.controller.state;

import io.braid.controller.CommandCodecs;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import io.braid.protocol.message.UnknownFormatException;

/** The binary format of a Raft entry. Command.schema has the formats of the commands. Stateless. */
public final class ProposalCodec {
    private static final int PROPOSAL_VERSION = 0;

    private ProposalCodec() {}

    /**
     * Encodes a proposal: format version, client, sequence, the number of earlier requests without a response, tagged
     * fields, command.
     */
    public static byte[] encode(Proposal proposal) {
        ByteWriter out = new ByteWriter();
        RequestId id = proposal.id();
        out.writeVarint(PROPOSAL_VERSION);
        out.writeUuid(id.client());
        out.writeVarlong(id.sequence());
        out.writeVarlong(id.sequence() - id.acknowledgedBelow());
        out.writeNoTaggedFields();
        CommandCodecs.writeCommand(out, proposal.command());
        return out.toByteArray();
    }

    /**
     * Decodes a proposal.
     *
     * @throws MalformedException if the bytes are not a proposal, or come from a newer release
     *     ({@link UnknownFormatException})
     */
    public static Proposal decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        int version = in.readVarint();
        if (version != PROPOSAL_VERSION) {
            throw new UnknownFormatException("proposal", 0, version);
        }
        try {
            var client = in.readUuid();
            long sequence = in.readVarlong();
            RequestId id = new RequestId(client, sequence, sequence - in.readVarlong());
            in.skipTaggedFields();
            Proposal proposal = new Proposal(id, CommandCodecs.readCommand(in));
            in.expectEnd();
            return proposal;
        } catch (IllegalArgumentException e) {
            throw new MalformedException("malformed proposal: " + e.getMessage(), e);
        }
    }
}
