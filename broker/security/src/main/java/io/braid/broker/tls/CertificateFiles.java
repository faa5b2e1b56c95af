package io.braid.broker.tls;

import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls files every few seconds and reloads them when they change. A certificate renewal replaces the files one at a
 * time, so a change is applied only after two consecutive polls see the same state. Thread-safe.
 */
public final class CertificateFiles implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateFiles.class);

    /** The default polling interval. */
    public static final Duration INTERVAL = Duration.ofSeconds(5);

    /** Loads a value from files. */
    @FunctionalInterface
    public interface Reader<T> {
        /**
         * Reads the current contents of the files.
         *
         * @throws IOException with a one-line message that describes the problem
         */
        T read() throws IOException;
    }

    private final ScheduledExecutorService scheduler;
    private final Duration interval;
    private final CertificateExpiry expiry;

    public CertificateFiles(NodeRuntime runtime, Duration interval) {
        this.interval = interval;
        this.scheduler = runtime.scheduler("braid-certificates");
        this.expiry = new CertificateExpiry(runtime);
    }

    /** Returns the expiry of the loaded certificates, which each {@link Reader} updates as its last step. */
    public CertificateExpiry expiry() {
        return expiry;
    }

    /** Repeats the warnings about expiring certificates every day. Call it once all stores are loaded. */
    public void warnDaily() {
        if (!expiry.stores().isEmpty()) {
            var unused = scheduler.scheduleWithFixedDelay(expiry::warn, 1, 1, TimeUnit.DAYS);
        }
    }

    /**
     * Loads files now, and again whenever one of them changes. If a reload fails, the error is logged and the previous
     * value is kept.
     *
     * @param description a description for the log
     * @return a supplier of the latest value
     * @throws IOException if the initial load fails
     */
    public <T> Supplier<T> follow(String description, List<Path> files, Reader<T> reader) throws IOException {
        Followed<T> followed = new Followed<>(description, files, reader);
        if (!files.isEmpty()) {
            var unused = scheduler.scheduleWithFixedDelay(
                    followed::poll, interval.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
        }
        return followed;
    }

    @Override
    public void close() {
        scheduler.shutdownNow();
    }

    /** The attributes that identify one version of a file. */
    private record Stamp(long modifiedMs, long size, String key) {
        static final Stamp MISSING = new Stamp(0, -1, "");

        static Stamp of(Path file) {
            try {
                BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
                return new Stamp(
                        attributes.lastModifiedTime().toMillis(),
                        attributes.size(),
                        Objects.toString(attributes.fileKey()));
            } catch (IOException e) {
                return MISSING;
            }
        }
    }

    private static final class Followed<T> implements Supplier<T> {
        private final String description;
        private final List<Path> files;
        private final Reader<T> reader;
        private volatile T newest;
        private List<Stamp> loaded; // At the last load attempt.
        private List<Stamp> seen; // At the last poll.

        Followed(String description, List<Path> files, Reader<T> reader) throws IOException {
            this.description = description;
            this.files = List.copyOf(files);
            this.reader = reader;
            this.loaded = stamps();
            this.seen = loaded;
            this.newest = reader.read();
        }

        @Override
        public T get() {
            return newest;
        }

        private void poll() {
            List<Stamp> now = stamps();
            boolean settled = now.equals(seen);
            seen = now;
            if (!settled || now.equals(loaded)) {
                return;
            }
            loaded = now;
            try {
                newest = reader.read();
                LOG.info("event=certificates_renewed what=\"{}\"", description);
            } catch (IOException | RuntimeException e) {
                LOG.warn("event=certificates_not_renewed what=\"{}\" reason=\"{}\"", description, e.getMessage());
            }
        }

        private List<Stamp> stamps() {
            return files.stream().map(Stamp::of).toList();
        }
    }
}
