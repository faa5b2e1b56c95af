package io.braid.broker.feed;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** The changes in the streams that one broker leads, and the leaders of all streams. See {@link ChangesRequest}. */
public final class ChangesResponse extends FeedResponse {
    /**
     * The leader of a stream.
     *
     * @param broker -1 if there is none
     */
    public record Leader(int stream, int broker, int epoch) {}

    /**
     * The next changes of a stream.
     *
     * @param epoch the leader epoch in which the broker read them
     * @param next the cursor for the next request
     * @param reset whether changes before {@code next} are missing, so that the reader must read the entire state
     * @param more whether further changes did not fit
     */
    public record Part(int stream, int epoch, FeedCursor next, boolean reset, boolean more, List<Change> changes) {}

    private BrokerView view = BrokerView.NONE;
    private List<Leader> leaders = List.of();
    private List<Part> parts = List.of();

    public ChangesResponse(short apiKey) {
        this(apiKey, Errors.NONE);
    }

    public ChangesResponse(short apiKey, Errors error) {
        super(apiKey, error);
    }

    /** @param parts omits the streams that the broker cannot serve yet */
    public ChangesResponse(short apiKey, BrokerView view, List<Leader> leaders, List<Part> parts) {
        this(apiKey);
        this.view = view;
        this.leaders = List.copyOf(leaders);
        this.parts = List.copyOf(parts);
    }

    public BrokerView view() {
        return view;
    }

    public List<Leader> leaders() {
        return leaders;
    }

    public List<Part> parts() {
        return parts;
    }

    @Override
    void encodeFields(ByteWriter out) {
        view.write(out);
        out.writeList(leaders, (to, leader) -> {
            to.writeVarint(leader.stream());
            to.writeSigned(leader.broker());
            to.writeSigned(leader.epoch());
        });
        out.writeList(parts, (to, part) -> {
            to.writeVarint(part.stream());
            to.writeSigned(part.epoch());
            to.writeLong(part.next().journal());
            to.writeVarlong(part.next().sequence());
            to.writeBoolean(part.reset());
            to.writeBoolean(part.more());
            to.writeList(part.changes(), Change::write);
        });
    }

    @Override
    void decodeFields(ByteReader in) {
        view = BrokerView.read(in);
        leaders = in.readList(from -> new Leader(from.readVarint(), from.readSignedInt(), from.readSignedInt()));
        parts = in.readList(from -> new Part(
                from.readVarint(),
                from.readSignedInt(),
                new FeedCursor(from.readLong(), from.readVarlong()),
                from.readBoolean(),
                from.readBoolean(),
                from.readList(Change::read)));
    }
}
