package io.braid.broker.http;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;

/** Writes one JSON value, piece by piece, so that a long list is never there as objects. */
@FunctionalInterface
public interface JsonBody {
    void writeTo(JsonGenerator out) throws IOException;
}
