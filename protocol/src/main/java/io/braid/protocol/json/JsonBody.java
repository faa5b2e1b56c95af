package io.braid.protocol.json;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;

/** Streams one JSON value, so that a long list is never materialized as objects. */
@FunctionalInterface
public interface JsonBody {
    void writeTo(JsonGenerator out) throws IOException;
}
