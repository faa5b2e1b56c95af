package io.braid.client.producer;

import io.braid.client.ClusterClient;
import io.braid.client.KeyReads;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.keys.KeyVersion;
import io.braid.protocol.text.KeyText;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.InvalidRequestException;

/** A key whose version a transaction has used. Immutable. */
@SuppressWarnings("ArrayRecordComponent") // never compared
record KeyDependency(String topic, byte[] key, KeyVersion version) {
    /** Reads the key. Fails with a {@link KeyConflictException} if it has another version, or is in an open transaction. */
    CompletableFuture<Void> validate(ClusterClient cluster) {
        return KeyReads.read(
                        cluster,
                        KeyQuery.latest(topic, List.of(key)),
                        cluster.config().requestTimeout())
                .thenAccept(read -> {
                    if (!read.placement().hasHomes()) {
                        throw new InvalidRequestException(read.placement().noHomesMessage(topic));
                    }
                    Optional<KeyVersion> current = read.page().version();
                    if (read.page().pending() || !current.equals(Optional.of(version))) {
                        throw new KeyConflictException(
                                "the key " + KeyText.quote(key) + " of " + topic
                                        + (read.page().pending()
                                                ? " has a record in an open transaction"
                                                : " is no longer at version " + version),
                                current.map(KeyVersion::toString));
                    }
                });
    }
}
