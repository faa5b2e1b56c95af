package io.braid.log.keys;

import io.braid.protocol.keys.EncodedHeaders;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Finds the terms under which the index stores a record's headers. Stateless. */
final class HeaderTerms {
    /** A record with larger headers, or with more values of indexed ones, is stored under {@link Names#ANY_HEADER}. */
    static final int MAX_BYTES = 64 << 10;

    private static final int MAX_TERMS = 64;

    private HeaderTerms() {}

    /** Returns the distinct terms of the headers with one of the names, or empty if there are too many or they are malformed. */
    static Optional<List<byte[]>> of(ByteBuffer encoded, List<ByteBuffer> names) {
        List<byte[]> terms = new ArrayList<>(names.size());
        try {
            for (EncodedHeaders headers = new EncodedHeaders(encoded); headers.next() && terms.size() <= MAX_TERMS; ) {
                if (headers.value() != null && headers.name() != null && names.contains(headers.name())) {
                    addIfAbsent(Names.headerTerm(headers.name(), headers.value()), terms);
                }
            }
        } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException e) {
            return Optional.empty();
        }
        return terms.size() <= MAX_TERMS ? Optional.of(terms) : Optional.empty();
    }

    private static void addIfAbsent(byte[] term, List<byte[]> terms) {
        for (byte[] known : terms) {
            if (Arrays.equals(known, term)) {
                return;
            }
        }
        terms.add(term);
    }
}
