package io.braid.broker.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks every few seconds whether files have changed, and reads them again when they have. Whoever renews a certificate replaces one
 * file after the other, so a change is taken when a second look finds the same. Thread-safe.
 */
public final class CertificateFiles implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateFiles.class);

    /** Between two looks, unless said otherwise. */
    public static final Duration INTERVAL = Duration.ofSeconds(5);

    /** Makes something of files. */
    @FunctionalInterface
    public interface Reader<T> {
        /**
         * What the files say now.
         *
         * @throws IOException with one line that says what is wrong
         */
        T read() throws IOException;
    }

    private final ScheduledExecutorService looks;
    private final Duration interval;

    public CertificateFiles(Duration interval) {
        this.interval = interval;
        this.looks = Executors.newSingleThreadScheduledExecutor(runnable -> {
            Thread thread = new Thread(runnable, "braid-certificates");
            thread.setDaemon(true);
            return thread;
        });
    }

    /**
     * Reads files now, and again whenever one of them has changed. What cannot be used then is logged, and the former stays.
     *
     * @param what for the log
     * @return gives the newest
     * @throws IOException they cannot be used now
     */
    public <T> Supplier<T> follow(String what, List<Path> files, Reader<T> reader) throws IOException {
        Followed<T> followed = new Followed<>(what, files, reader);
        if (!files.isEmpty()) {
            var unused = looks.scheduleWithFixedDelay(
                    followed::look, interval.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
        }
        return followed;
    }

    @Override
    public void close() {
        looks.shutdownNow();
    }

    /** What tells one content of a file from the next. */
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
        private final String what;
        private final List<Path> files;
        private final Reader<T> reader;
        private volatile T newest;
        private List<Stamp> taken; // as the newest was read, or could not be
        private List<Stamp> seen; // at the last look

        Followed(String what, List<Path> files, Reader<T> reader) throws IOException {
            this.what = what;
            this.files = List.copyOf(files);
            this.reader = reader;
            this.taken = stamps();
            this.seen = taken;
            this.newest = reader.read();
        }

        @Override
        public T get() {
            return newest;
        }

        private void look() {
            List<Stamp> now = stamps();
            boolean settled = now.equals(seen);
            seen = now;
            if (!settled || now.equals(taken)) {
                return;
            }
            taken = now;
            try {
                newest = reader.read();
                LOG.info("event=certificates_renewed what=\"{}\"", what);
            } catch (IOException | RuntimeException e) {
                LOG.warn("event=certificates_not_renewed what=\"{}\" reason=\"{}\"", what, e.getMessage());
            }
        }

        private List<Stamp> stamps() {
            return files.stream().map(Stamp::of).toList();
        }
    }
}
