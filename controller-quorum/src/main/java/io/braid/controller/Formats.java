package io.braid.controller;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The binary formats of commands or of records. Each value is written as type, version, fields and tagged fields. Older
 * releases may skip a tagged field; a field that they must not skip requires a new version. A value is written in the
 * oldest version that can represent it, and values that need a newer version arise only once the finalized
 * metadata.version allows them.
 *
 * @param <T> the sealed type
 */
final class Formats<T> {
    private record Format<T>(int type, int version, Predicate<T> fits, Codec<T> fields) {}

    private final String what;
    /** Each list is indexed by version. */
    private final Map<Class<?>, List<Format<T>>> byClass = new HashMap<>();

    private final Map<Integer, List<Format<T>>> byType = new HashMap<>();

    Formats(String description) {
        this.what = description;
    }

    /** Registers the latest version of a type, with one codec for each record component. Type ids are never reused. */
    <S extends T> Formats<T> add(int type, Class<S> of, Codec<?>... components) {
        return addVersion(type, of, value -> true, Codec.record(of, components));
    }

    /**
     * Registers the next version of a type.
     *
     * @param fits whether this version can represent a value; the last version must accept every value
     */
    <S extends T> Formats<T> addVersion(int type, Class<S> of, Predicate<S> fits, Codec<S> fields) {
        List<Format<T>> versions = byType.computeIfAbsent(type, unused -> new ArrayList<>());
        Format<T> format = new Format<>(
                type, versions.size(), value -> fits.test(of.cast(value)), fields.as(value -> value, of::cast));
        versions.add(format);
        if (byClass.putIfAbsent(of, versions) != null && byClass.get(of) != versions) {
            throw new IllegalStateException("duplicate " + what + " type " + type);
        }
        return this;
    }

    /** Returns the format of a field that holds any of the types. */
    Codec<T> codec() {
        return new Codec<>(this::write, this::read);
    }

    void write(ByteWriter out, T value) {
        Format<T> format = formatOf(value);
        out.writeVarint(format.type());
        out.writeVarint(format.version());
        format.fields().write(out, value);
        out.writeNoTaggedFields();
    }

    private Format<T> formatOf(T value) {
        for (Format<T> version : byClass.getOrDefault(value.getClass(), List.of())) {
            if (version.fits().test(value)) {
                return version;
            }
        }
        throw new IllegalStateException("no format for " + value.getClass().getSimpleName());
    }

    /**
     * Reads one value.
     *
     * @throws MalformedException if the bytes match no format, or come from a newer release
     */
    T read(ByteReader in) {
        return read(in.readVarint(), in);
    }

    /** Reads the rest of a value whose type has been read. */
    T read(int type, ByteReader in) {
        int version = in.readVarint();
        List<Format<T>> versions = byType.getOrDefault(type, List.of());
        if (version < 0 || version >= versions.size()) {
            throw new UnknownFormatException(what, type, version);
        }
        Format<T> format = versions.get(version);
        try {
            T value = format.fields().read(in);
            in.skipTaggedFields();
            return value;
        } catch (IllegalArgumentException e) {
            throw new MalformedException(what + " of type " + type + ": " + e.getMessage(), e);
        }
    }
}
