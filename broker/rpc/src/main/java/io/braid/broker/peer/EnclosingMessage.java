package io.braid.broker.peer;

import io.braid.broker.operator.OperatorApis;
import io.braid.protocol.Api;
import io.braid.protocol.message.MalformedException;
import io.braid.protocol.message.VendorMessage;
import io.braid.protocol.page.PageApis;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.Writable;

/**
 * A message with one of Kafka's in it, or one of Braid's own for clients: the length of its own fields, the fields, and behind them the other message in its own version, whose
 * records are not copied.
 */
abstract class EnclosingMessage extends VendorMessage {
    EnclosingMessage(short apiKey) {
        super(apiKey);
    }

    /** The message behind the fields; empty when there is none. */
    abstract Optional<ApiMessage> enclosed();

    /** Its version. */
    abstract short enclosedVersion();

    /** A new message to read into, as the fields say, which were read; it is {@link #enclosed} from now on. */
    abstract Optional<ApiMessage> begin();

    /**
     * An empty request to read what was received into.
     *
     * @throws MalformedException when this broker does not know the API in this version
     */
    static ApiMessage newRequest(short key, short version) {
        return own(key, version)
                .map(Api::newRequest)
                .orElseGet(() -> kafka(key, version).messageType.newRequest());
    }

    /** The same for a response. */
    static ApiMessage newResponse(short key, short version) {
        return own(key, version)
                .map(Api::newResponse)
                .orElseGet(() -> kafka(key, version).messageType.newResponse());
    }

    private static Optional<Api> own(short key, short version) {
        return PageApis.CATALOG.api(key).or(() -> OperatorApis.CATALOG.api(key)).filter(api -> api.supports(version));
    }

    private static ApiKeys kafka(short key, short version) {
        if (!ApiKeys.hasId(key) || version < 0 || version > ApiKeys.forId(key).latestVersion(true)) {
            throw new MalformedException("no API of key " + key + " and version " + version);
        }
        return ApiKeys.forId(key);
    }

    @Override
    public final void addSize(MessageSizeAccumulator size, ObjectSerializationCache cache, short version) {
        size.addBytes(Integer.BYTES);
        super.addSize(size, cache, version);
        enclosed().ifPresent(message -> message.addSize(size, cache, enclosedVersion()));
    }

    @Override
    public final void write(Writable out, ObjectSerializationCache cache, short version) {
        out.writeInt(fields(cache).length);
        super.write(out, cache, version);
        enclosed().ifPresent(message -> message.write(out, cache, enclosedVersion()));
    }

    @Override
    public final void read(Readable in, short version) {
        int length = in.readInt();
        if (length < 0 || length > in.remaining()) {
            throw new MalformedException("fields of " + length + " bytes in a message of " + in.remaining());
        }
        readFields(in.readArray(length));
        begin().ifPresent(message -> message.read(in, enclosedVersion()));
        if (in.remaining() != 0) {
            throw new MalformedException(in.remaining() + " bytes too many behind the fields");
        }
    }
}
