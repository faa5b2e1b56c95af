package io.braid.broker.http.record.format;

import io.braid.broker.http.api.Call;
import io.braid.broker.schema.Decoded;
import io.braid.broker.schema.Encoded;
import io.braid.broker.schema.SchemaDecoder;
import io.braid.broker.schema.SchemaException;
import io.braid.broker.schema.SchemaId;
import io.braid.image.ClusterImage;
import io.braid.image.SchemaTable;
import io.braid.image.StoredSchema;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;

/**
 * Decodes the records of one request with the built-in schemas that the caller may read. Unknown ids are errors only
 * if the request demands decoding, because other binary data can resemble them. Used by one thread at a time.
 */
final class BuiltInDecoder implements SchemaDecoder {
    /** The number of ids after the last known one that a lagging broker may have missed. */
    private static final int RECENT_IDS = 1000;

    private static final int MAX_REMEMBERED_IDS = 256;

    private final RecordSchemas schemas;
    private final Call call;
    private final boolean explicit;
    private final Set<SchemaId> awaited = new HashSet<>();
    private final Map<Integer, Boolean> readable = new HashMap<>();
    private long readableVersion; // of the image; a stream must follow changes to ACLs

    BuiltInDecoder(RecordSchemas schemas, Call call, boolean explicit) {
        this.schemas = schemas;
        this.call = call;
        this.explicit = explicit;
    }

    @Override
    public boolean isActive() {
        return explicit || schemas.registry().table().bytes() > 0;
    }

    @Override
    public boolean hasOnlyObjects() {
        return schemas.registry().hasOnlyObjects();
    }

    @Override
    public boolean recognizes(SchemaId id) {
        return explicit || find(schemas.registry().table(), id).isPresent();
    }

    @Override
    public boolean needsLoading(SchemaId id) {
        SchemaTable table = schemas.registry().table();
        int ahead = id.guid().isPresent() ? 0 : id.number() - table.nextId();
        return ahead >= 0
                && ahead < RECENT_IDS
                && awaited.size() < MAX_REMEMBERED_IDS
                && !awaited.contains(id)
                && find(table, id).isEmpty();
    }

    @Override
    public CompletableFuture<Void> load(SchemaId id) {
        awaited.add(id);
        return schemas.registry().catchUp().handle((table, failure) -> null);
    }

    @Override
    public Decoded decode(Encoded data) {
        ClusterImage image = schemas.cluster().image();
        try {
            int id = find(image.schemas(), data.schema())
                    .orElseThrow(() -> new SchemaException("the schema registry does not have schema " + data.schema()))
                    .id();
            if (!mayRead(image, id)) {
                throw new SchemaException("schema " + id + " requires DESCRIBE permission on a topic that uses it");
            }
            return Decoded.of(schemas.registry().parsed().get(image.schemas(), id), data);
        } catch (SchemaException e) {
            return Decoded.failed(data.schema(), Optional.empty(), e.getMessage());
        }
    }

    private boolean mayRead(ClusterImage image, int id) {
        if (readableVersion != image.version() || readable.size() >= MAX_REMEMBERED_IDS) {
            readableVersion = image.version();
            readable.clear();
        }
        return readable.computeIfAbsent(id, key -> schemas.access(call, image).mayReadSchema(key));
    }

    private static Optional<StoredSchema> find(SchemaTable table, SchemaId id) {
        return id.guid()
                .map(guid -> table.byGuid(new Uuid(guid.getMostSignificantBits(), guid.getLeastSignificantBits())))
                .orElseGet(() -> table.byId(id.number()));
    }
}
