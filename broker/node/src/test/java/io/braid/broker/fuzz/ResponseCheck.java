package io.braid.broker.fuzz;

import io.braid.protocol.Api;
import io.braid.protocol.ApiCatalog;
import io.braid.protocol.watch.WatchApi;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteUtils;

/** Checks that a response is well-formed, has no UNKNOWN_SERVER_ERROR, and contains only batches that a Kafka consumer can read. */
final class ResponseCheck {
    private final Api api;
    private final FieldValues values;
    private final Findings findings;
    private boolean succeeded = true;

    ResponseCheck(Api api, FieldValues values, Findings findings) {
        this.api = api;
        this.values = values;
        this.findings = findings;
    }

    /** Returns whether the response reports no error at all. */
    boolean check(short version, ByteBuffer body) {
        try {
            if (api.key() >= ApiCatalog.FIRST_VENDOR_KEY) {
                boolean isWatch = api.key() == WatchApi.KEY || api.key() == WatchApi.DIRECT_KEY;
                errorCode(isWatch ? body.duplicate().getShort() : (short) ByteUtils.readVarint(body.duplicate()));
                api.newResponse().read(new ByteBufferAccessor(body), version);
            } else {
                visit(
                        "",
                        ApiKeys.forId(api.key())
                                .messageType
                                .responseSchemas()[version]
                                .read(body));
            }
        } catch (RuntimeException e) {
            findings.add("the response to " + api.name() + " is unreadable", e);
        }
        return succeeded;
    }

    private void visit(String name, Object value) {
        if (value instanceof Struct struct) {
            for (BoundField field : struct.schema().fields()) {
                visit(field.def.name, struct.get(field));
            }
        } else if (value instanceof Object[] elements) {
            for (Object element : elements) {
                visit(name, element);
            }
        } else if (value instanceof MemoryRecords records) {
            read(records);
        } else if (name.endsWith("error_code")) {
            errorCode((Short) value);
        } else {
            values.onResponseField(name, value);
        }
    }

    private void errorCode(short code) {
        succeeded &= code == Errors.NONE.code();
        if (code == Errors.UNKNOWN_SERVER_ERROR.code()) {
            findings.add(api.name() + " returned UNKNOWN_SERVER_ERROR", "");
        }
    }

    private static void read(MemoryRecords records) {
        for (MutableRecordBatch batch : records.batches()) {
            batch.ensureValid();
            try (var iterator = batch.skipKeyValueIterator(BufferSupplier.NO_CACHING)) {
                iterator.forEachRemaining(record -> record.ensureValid());
            }
        }
    }
}
