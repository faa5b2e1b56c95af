package io.braid.broker.authentication;

import io.braid.broker.config.value.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.lang.JoseException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads signing keys from a file for each login, so that changes apply immediately. Thread-safe. */
final class FileSigningKeys implements SigningKeys {
    private static final Logger LOG = LoggerFactory.getLogger(FileSigningKeys.class);

    private final Path file;
    private volatile boolean failing;

    /**
     * Verifies that the file is usable.
     *
     * @throws IOException if the file has no usable key
     */
    FileSigningKeys(Path file) throws IOException {
        this.file = file;
        if (read().stream().noneMatch(PublicJsonWebKey.class::isInstance)) {
            throw new IOException("contains no public key");
        }
    }

    @Override
    public List<JsonWebKey> current() {
        try {
            List<JsonWebKey> keys = read();
            failing = false;
            return keys;
        } catch (IOException e) {
            if (!failing) {
                LOG.warn("event=signing_keys_unavailable source={} reason=\"{}\"", file, e.getMessage());
            }
            failing = true;
            return List.of();
        }
    }

    private List<JsonWebKey> read() throws IOException {
        try {
            return new JsonWebKeySet(TextFile.read(file)).getJsonWebKeys();
        } catch (JoseException | ClassCastException e) {
            throw new IOException("is not a JSON Web Key Set", e);
        }
    }
}
