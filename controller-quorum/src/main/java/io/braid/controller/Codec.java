package io.braid.controller;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.Uuid;

/** The binary format of a metadata value, declared once for both directions. Immutable. */
public final class Codec<T> {
    static final Codec<Boolean> BOOL = new Codec<>(ByteWriter::writeBoolean, ByteReader::readBoolean);
    static final Codec<Byte> INT8 = new Codec<>((out, value) -> out.writeByte(value), ByteReader::readByte);
    static final Codec<Long> INT64 = new Codec<>(ByteWriter::writeLong, ByteReader::readLong);
    static final Codec<Short> VARSHORT = new Codec<>((out, value) -> out.writeVarint(value), ByteReader::readShort);
    static final Codec<Integer> VARINT = new Codec<>(ByteWriter::writeVarint, ByteReader::readVarint);
    static final Codec<Long> VARLONG = new Codec<>(ByteWriter::writeVarlong, ByteReader::readVarlong);
    static final Codec<Integer> SINT32 = new Codec<>((out, value) -> out.writeSigned(value), ByteReader::readSignedInt);
    static final Codec<Long> SINT64 = new Codec<>(ByteWriter::writeSigned, ByteReader::readSigned);
    static final Codec<String> STRING = new Codec<>(ByteWriter::writeString, ByteReader::readString);
    static final Codec<Uuid> UUID = new Codec<>(ByteWriter::writeUuid, ByteReader::readUuid);

    private final BiConsumer<ByteWriter, T> writer;
    private final Function<ByteReader, T> reader;

    Codec(BiConsumer<ByteWriter, T> writer, Function<ByteReader, T> reader) {
        this.writer = writer;
        this.reader = reader;
    }

    /** Encodes all components of a record in the order of their declaration, which is therefore part of the format. */
    static <R> Codec<R> record(Class<R> type, Codec<?>... components) {
        if (components.length != type.getRecordComponents().length) {
            throw new IllegalStateException(type.getName() + " needs one codec for each component");
        }
        return leading(type, components);
    }

    /** Encodes the first components of a record. The record needs a constructor with exactly these parameters. */
    static <R> Codec<R> leading(Class<R> type, Codec<?>... components) {
        RecordLayout<R> layout = new RecordLayout<>(type, List.of(components));
        return new Codec<>(layout::write, layout::read);
    }

    /** Encodes a constant as its one-byte id. */
    static <E> Codec<E> byId(ToIntFunction<E> id, Function<Byte, E> constant) {
        return INT8.as(constant, value -> (byte) id.applyAsInt(value));
    }

    Codec<List<T>> list() {
        return new Codec<>((out, values) -> out.writeList(values, writer), in -> in.readList(reader));
    }

    Codec<Optional<T>> optional() {
        return new Codec<>((out, value) -> out.writeOptional(value, writer), in -> in.readOptional(reader));
    }

    /** Encodes another type in this format. */
    <U> Codec<U> as(Function<T, U> decode, Function<U, T> encode) {
        return new Codec<>((out, value) -> write(out, encode.apply(value)), reader.andThen(decode));
    }

    public void write(ByteWriter out, T value) {
        writer.accept(out, value);
    }

    public T read(ByteReader in) {
        return reader.apply(in);
    }
}
