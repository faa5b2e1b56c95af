package io.braid.broker.peer;

import io.braid.broker.link.MirrorActivity;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;

/** One broker's part of the status of a link. */
public final class MirrorActivityResponse extends ReplicationMessage {
    private MirrorActivity activity = MirrorActivity.IDLE;

    public MirrorActivityResponse() {
        super(ReplicationApis.MIRROR_ACTIVITY);
    }

    public MirrorActivityResponse(MirrorActivity activity) {
        this();
        this.activity = activity;
    }

    public MirrorActivity activity() {
        return activity;
    }

    @Override
    protected void encode(ByteWriter out) {
        activity.write(out);
    }

    @Override
    protected void decode(ByteReader in) {
        activity = MirrorActivity.read(in);
    }
}
