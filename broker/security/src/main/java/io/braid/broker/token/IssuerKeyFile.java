package io.braid.broker.token;

import io.braid.broker.config.key.ApplicationListenerKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows {@code stream.token.keys.file}. A mistake in the file must not cancel a revocation, so the valid lines always apply, and a file that is
 * missing or forbidden has no keys. Blocks on file reads; used by one thread at a time.
 */
public final class IssuerKeyFile {
    private static final Logger LOG = LoggerFactory.getLogger(IssuerKeyFile.class);

    private record Content(List<IssuerKey> keys, List<String> problems) {}

    private final Path file;
    private final TokenVerifier verifier;
    private volatile Content applied;
    private Content previous;
    private volatile List<IssuerKey> withoutIssuer = List.of();

    /**
     * Passes the file's keys to a verifier.
     *
     * @throws IOException if the file has any problem
     */
    public IssuerKeyFile(Path file, TokenVerifier verifier) throws IOException {
        this.file = file;
        this.verifier = verifier;
        applied = read(List.of());
        if (!applied.problems().isEmpty()) {
            throw new IOException(ApplicationListenerKeys.TOKEN_KEYS_FILE.name() + "=" + file + ": "
                    + applied.problems().get(0));
        }
        verifier.use(applied.keys());
    }

    /** Applies a change once two calls in a row have seen it, because an editor may still be writing the file. */
    public void reload() {
        Content now = read(applied.keys());
        if (now.equals(previous) && !now.equals(applied)) {
            applied = now;
            verifier.use(now.keys());
            now.problems()
                    .forEach(problem -> LOG.error("event=token_keys_invalid file={} reason=\"{}\"", file, problem));
            LOG.info("event=token_keys_loaded file={} keys={}", file, now.keys().size());
        }
        previous = now;
        checkIssuers();
    }

    /** Only a broker can check this, because a key file may be older than the cluster and its users. */
    private void checkIssuers() {
        List<IssuerKey> now = verifier.keysWithoutIssuer();
        if (!now.equals(withoutIssuer)) {
            now.forEach(key ->
                    LOG.warn("event=token_issuer_missing file={} key={} user=\"{}\"", file, key.id(), key.user()));
            withoutIssuer = now;
        }
    }

    /** Returns the number of keys whose issuer did not exist at the last reload. Callable from any thread. */
    public int keysWithoutIssuer() {
        return withoutIssuer.size();
    }

    /** Returns whether the applied file has an invalid line or is unreadable. Callable from any thread. */
    public boolean hasProblems() {
        return !applied.problems().isEmpty();
    }

    /** @param current the keys to keep after a transient failure, such as a lack of file descriptors */
    private Content read(List<IssuerKey> current) {
        List<String> problems = new ArrayList<>();
        try {
            String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
            return new Content(List.copyOf(IssuerKey.parse(text, problems::add).values()), problems);
        } catch (NoSuchFileException e) {
            return new Content(List.of(), List.of("the file does not exist; create it with braid tokens add-key"));
        } catch (AccessDeniedException e) {
            return new Content(List.of(), List.of("permission denied; let the node's user read the file"));
        } catch (IOException e) {
            return new Content(current, List.of("cannot read the file: " + e.getMessage()));
        }
    }
}
