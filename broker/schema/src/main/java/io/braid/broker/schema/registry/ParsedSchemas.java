package io.braid.broker.schema.registry;

import io.braid.broker.schema.ParsedSchema;
import io.braid.broker.schema.SchemaException;
import io.braid.broker.schema.SchemaFormat;
import io.braid.broker.schema.SchemaLimits;
import io.braid.image.SchemaReference;
import io.braid.image.SchemaTable;
import io.braid.image.StoredSchema;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Parses registered schemas on demand, and keeps the most recently used ones. Thread-safe. */
public final class ParsedSchemas {
    /** Added to the size of each text, which also bounds the number of entries. */
    private static final int ENTRY_BYTES = 512;

    private record Cached(StoredSchema stored, ParsedSchema parsed) {
        int weight() {
            return ENTRY_BYTES + parsed.sizeBytes() + stored.attributes().length();
        }
    }

    private final Map<Integer, Cached> cache = new LinkedHashMap<>(16, 0.75f, true); // guarded by this
    private long weight; // guarded by this

    /** Returns a schema. Parses it if it is not cached, so event loops must not call this method. */
    public ParsedSchema get(SchemaTable table, int id) throws SchemaException {
        StoredSchema stored = table.byId(id).orElseThrow(() -> new SchemaException("schema " + id + " does not exist"));
        synchronized (this) {
            Cached cached = cache.get(id);
            if (cached != null && cached.stored().equals(stored)) { // an import can reuse a deleted id
                return cached.parsed();
            }
        }
        ParsedSchema parsed =
                SchemaFormat.valueOf(stored.format()).parseStored(stored.text(), resolve(table, stored.references()));
        add(new Cached(stored, parsed));
        return parsed;
    }

    private synchronized void add(Cached added) {
        Cached replaced = cache.put(added.stored().id(), added);
        weight += added.weight() - (replaced == null ? 0 : replaced.weight());
        while (weight > SchemaLimits.MAX_CACHE_BYTES) {
            weight -= cache.remove(cache.keySet().iterator().next()).weight();
        }
    }

    /** Returns the texts of all direct and indirect references by name, each after its own references. */
    static Map<String, String> resolve(SchemaTable table, List<SchemaReference> references) throws SchemaException {
        Map<String, String> texts = new LinkedHashMap<>();
        resolve(table, references, new HashSet<>(), texts);
        return texts;
    }

    private static void resolve(
            SchemaTable table, List<SchemaReference> references, Set<String> seen, Map<String, String> texts)
            throws SchemaException {
        for (SchemaReference reference : references) {
            StoredSchema target = table.version(reference)
                    .map(table::schemaOf)
                    .orElseThrow(() -> new SchemaException(String.format(
                            Locale.ROOT,
                            "reference %s names version %d of subject %s, which does not exist",
                            reference.name(),
                            reference.version(),
                            reference.subject())));
            if (seen.add(reference.name())) {
                if (seen.size() > SchemaLimits.MAX_REFERENCES) {
                    throw new SchemaException("the schema has more than " + SchemaLimits.MAX_REFERENCES
                            + " direct and indirect references");
                }
                resolve(table, target.references(), seen, texts);
                texts.put(reference.name(), target.text());
            }
        }
    }
}
