package io.braid.broker.operator;

import io.braid.controller.RestoreCodecs;
import io.braid.image.RestoreSpec;
import io.braid.image.TopicScope;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;
import java.util.List;

/** Starts a restore into the running cluster. A repeated request returns the same restore. */
public final class StartRestoreRequest extends VendorMessage {

    private RestoreSpec spec = new RestoreSpec(TopicScope.topic(""), "", List.of(), false, RestoreSpec.OnConflict.FAIL);
    private String point = "";
    private boolean validateOnly;

    public StartRestoreRequest() {
        super(OperatorApis.START_RESTORE);
    }

    public StartRestoreRequest(RestoreSpec spec, String point, boolean validateOnly) {
        this();
        this.spec = spec;
        this.point = point;
        this.validateOnly = validateOnly;
    }

    public RestoreSpec spec() {
        return spec;
    }

    /** Returns the name of a restore point or of a hold, or "" to let the broker choose. */
    public String point() {
        return point;
    }

    public boolean validateOnly() {
        return validateOnly;
    }

    @Override
    protected void encode(ByteWriter out) {
        RestoreCodecs.writeSpec(out, spec);
        out.writeString(point);
        out.writeBoolean(validateOnly);
    }

    @Override
    protected void decode(ByteReader in) {
        spec = RestoreCodecs.readSpec(in);
        point = in.readString();
        validateOnly = in.readBoolean();
    }
}
