package io.braid.broker.operator;

import io.braid.controller.RestoreCodecs;
import io.braid.image.Restore;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** The restores that were started, ended or listed. */
public final class RestoresResponse extends OperatorResponse {
    private List<Restore> restores = List.of();

    public RestoresResponse(short apiKey, List<Restore> restores) {
        super(apiKey);
        this.restores = List.copyOf(restores);
    }

    public RestoresResponse(short apiKey, Errors error, String message) {
        super(apiKey, error, message);
    }

    public List<Restore> restores() {
        return restores;
    }

    @Override
    void encodeBody(ByteWriter out) {
        out.writeList(restores, RestoreCodecs::write);
    }

    @Override
    void decodeBody(ByteReader in) {
        restores = in.readList(RestoreCodecs::read);
    }
}
