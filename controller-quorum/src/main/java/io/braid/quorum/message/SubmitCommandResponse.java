package io.braid.quorum.message;

import io.braid.controller.CommandResult;
import io.braid.controller.ResultCodec;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import org.apache.kafka.common.protocol.Errors;

/** The result of a command. {@link #error} reports only delivery errors, such as NOT_CONTROLLER. */
public final class SubmitCommandResponse extends VendorResponse {
    private CommandResult result = CommandResult.failed(Errors.NONE, "");

    public SubmitCommandResponse() {
        super(VendorApis.SUBMIT_COMMAND);
    }

    public SubmitCommandResponse(Errors error, String message, Leader leader, CommandResult result) {
        super(VendorApis.SUBMIT_COMMAND, error, message, leader);
        this.result = result;
    }

    public CommandResult result() {
        return result;
    }

    @Override
    protected void encodeBody(ByteWriter out) {
        ResultCodec.write(out, result);
    }

    @Override
    protected void decodeBody(ByteReader in) {
        result = ResultCodec.read(in);
    }
}
