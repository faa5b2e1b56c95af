package io.braid.broker.archive.erasure;

import io.braid.broker.config.key.RecordPart;
import io.braid.broker.schema.SchemaEncoder;
import io.braid.broker.schema.SchemaException;
import io.braid.broker.schema.registry.ParsedSchemas;
import io.braid.broker.schema.registry.Subjects;
import io.braid.controller.ErasureDecisions;
import io.braid.image.ClusterImage;
import io.braid.image.SchemaVersion;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidRequestException;

/**
 * The byte strings under which a topic can store the keys of a request: each key itself, and its encoding with every
 * version of the topic's key schema. Immutable.
 *
 * @param owners for each form, the position of its key in the request
 * @param distinct the positions of the keys that repeat no earlier key
 */
record KeyForms(List<byte[]> all, List<Integer> owners, List<Integer> distinct) {
    /** Keeps an erasure within the size limit of a command. */
    private static final int MAX_FORMS = 2 * ErasureDecisions.MAX_KEYS;

    static KeyForms of(List<byte[]> keys, String topic, ClusterImage image, ParsedSchemas schemas) {
        List<SchemaEncoder> encoders = keys.isEmpty() ? List.of() : encoders(topic, image, schemas);
        if (keys.size() > MAX_FORMS / (1 + encoders.size())) {
            throw new InvalidRequestException("each key is erased in the " + encoders.size()
                    + " versions of its schema; send at most " + MAX_FORMS / (1 + encoders.size()) + " keys at a time");
        }

        KeyForms forms = new KeyForms(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        Set<ByteBuffer> seen = new HashSet<>();
        for (int i = 0; i < keys.size(); i++) {
            byte[] key = keys.get(i);
            if (seen.add(ByteBuffer.wrap(key))) {
                forms.distinct.add(i);
                forms.all.add(key);
                encoders.forEach(encoder -> encode(encoder, key).ifPresent(forms.all::add));
                forms.owners.addAll(Collections.nCopies(forms.all.size() - forms.owners.size(), i));
            }
        }
        return forms;
    }

    /** Includes the soft-deleted versions, because records outlive them. */
    private static List<SchemaEncoder> encoders(String topic, ClusterImage image, ParsedSchemas schemas) {
        String subject = RecordPart.KEY.defaultSubject(topic);
        List<Integer> ids = Stream.of(subject, Subjects.resolve(image, subject))
                .flatMap(name -> Subjects.versions(image.schemas(), name, true).stream())
                .map(SchemaVersion::id)
                .distinct()
                .toList();
        List<SchemaEncoder> encoders = new ArrayList<>();
        for (int id : ids) {
            try {
                encoders.add(new SchemaEncoder(id, schemas.get(image.schemas(), id), Optional.empty()));
            } catch (SchemaException e) {
                throw new InvalidRequestException("the keys cannot be encoded with schema " + id + ": " + e.getMessage()
                        + "; delete that version permanently, and pass its encoded keys in base64");
            }
        }
        return encoders;
    }

    private static Optional<byte[]> encode(SchemaEncoder encoder, byte[] key) {
        try {
            return Optional.of(encoder.encode(key)).filter(encoded -> !Arrays.equals(encoded, key));
        } catch (SchemaException e) {
            return Optional.empty(); // No record has the key in this version.
        }
    }

    /**
     * Returns the forms that consumers may know: those that the search has matched. If it was incomplete, or has found no
     * record of a key, that key's encodings count too, or the key itself if it has none.
     */
    List<byte[]> likelyStored(Collection<Integer> matchedForms, boolean exact) {
        Set<Integer> matched = Set.copyOf(matchedForms);
        Set<Integer> unmatched = Set.copyOf(unmatched(matched));
        return IntStream.range(0, all.size())
                .filter(form -> matched.contains(form)
                        || ((!exact || unmatched.contains(owners.get(form))) && !hasEncodings(form)))
                .mapToObj(all::get)
                .toList();
    }

    /** Returns whether a form is a plain key that encoded forms follow. */
    private boolean hasEncodings(int form) {
        Integer key = owners.get(form);
        return (form == 0 || !key.equals(owners.get(form - 1)))
                && form + 1 < all.size()
                && key.equals(owners.get(form + 1));
    }

    /** Returns the positions of the keys that have none of the matched forms. */
    List<Integer> unmatched(Collection<Integer> matchedForms) {
        Set<Integer> matched = matchedForms.stream().map(owners::get).collect(Collectors.toSet());
        return distinct.stream().filter(key -> !matched.contains(key)).toList();
    }
}
