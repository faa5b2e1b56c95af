package io.braid.broker.peer;

import io.braid.broker.feed.FeedApis;
import io.braid.broker.operator.OperatorApis;
import io.braid.protocol.Api;
import io.braid.protocol.keys.KeyApis;
import io.braid.protocol.message.MalformedException;
import io.braid.protocol.message.VendorMessage;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.scan.ScanApis;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.Writable;

/**
 * A message that wraps a Kafka message or one of Braid's client messages. The format is the length of the wrapper's
 * fields, the fields, and then the wrapped message in its own version. Records are not copied.
 */
abstract class EnclosingMessage extends VendorMessage {
    EnclosingMessage(short apiKey) {
        super(apiKey);
    }

    /** Returns the wrapped message, or empty if there is none. */
    abstract Optional<ApiMessage> enclosed();

    /** Returns the version of the wrapped message. */
    abstract short version();

    /** Creates the empty message that the decoded fields describe, which {@link #enclosed} returns from then on. */
    abstract Optional<ApiMessage> begin();

    /**
     * Creates an empty request to decode into.
     *
     * @throws MalformedException if this broker does not support the API version
     */
    static ApiMessage newRequest(short key, short version) {
        return own(key, version)
                .map(Api::newRequest)
                .orElseGet(() -> kafka(key, version).messageType.newRequest());
    }

    /** Creates an empty response to decode into. */
    static ApiMessage newResponse(short key, short version) {
        return own(key, version)
                .map(Api::newResponse)
                .orElseGet(() -> kafka(key, version).messageType.newResponse());
    }

    private static Optional<Api> own(short key, short version) {
        return PageApis.CATALOG
                .api(key)
                .or(() -> OperatorApis.CATALOG.api(key))
                .or(() -> FeedApis.CATALOG.api(key))
                .or(() -> ScanApis.CATALOG.api(key))
                .or(() -> KeyApis.CATALOG.api(key))
                .filter(api -> api.supports(version));
    }

    private static ApiKeys kafka(short key, short version) {
        if (!ApiKeys.hasId(key) || version < 0 || version > ApiKeys.forId(key).latestVersion(true)) {
            throw new MalformedException("unsupported API key " + key + " or version " + version);
        }
        return ApiKeys.forId(key);
    }

    @Override
    public final void addSize(MessageSizeAccumulator size, ObjectSerializationCache cache, short version) {
        size.addBytes(Integer.BYTES);
        super.addSize(size, cache, version);
        enclosed().ifPresent(message -> message.addSize(size, cache, version()));
    }

    @Override
    public final void write(Writable out, ObjectSerializationCache cache, short version) {
        out.writeInt(fields(cache).length);
        super.write(out, cache, version);
        enclosed().ifPresent(message -> message.write(out, cache, version()));
    }

    @Override
    public final void read(Readable in, short version) {
        readSizedFields(in);
        begin().ifPresent(message -> message.read(in, version()));
        if (in.remaining() != 0) {
            throw new MalformedException(in.remaining() + " unexpected bytes at the end of the message");
        }
    }
}
