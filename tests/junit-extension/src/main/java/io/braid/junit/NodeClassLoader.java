package io.braid.junit;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Loads the node and its libraries separately from the test's class path. The test can therefore use any version of
 * kafka-clients, Netty, Jackson and SLF4J. All nodes of a JVM share one loader, so only the first pays for class loading.
 * Thread-safe.
 */
final class NodeClassLoader extends URLClassLoader {
    /** The node's logging configuration recognizes this name. */
    private static final String NAME = "braid-embedded";

    /** The directory in this module's jar that contains the node's jars. */
    private static final String BUNDLED = "META-INF/braid-node/";

    private static final int COPY_BYTES = 256 << 10;

    static {
        registerAsParallelCapable();
    }

    private static NodeClassLoader instance; // guarded by the class

    private NodeClassLoader(URL[] classPath) {
        super(NAME, classPath, getPlatformClassLoader());
        // Test runners enable assertions, but one in Chronicle Queue rejects large batches that its code handles.
        clearAssertionStatus();
    }

    static synchronized NodeClassLoader get() {
        if (instance == null) {
            try {
                List<URL> urls = new ArrayList<>();
                for (Path entry : classPath()) {
                    urls.add(entry.toUri().toURL());
                }
                NodeClassLoader loader = new NodeClassLoader(urls.toArray(URL[]::new));
                JdkPackages.openTo(loader.getUnnamedModule());
                KafkaClasses.initializeTypes(loader);
                instance = loader;
            } catch (IOException e) {
                throw new UncheckedIOException("cannot unpack the node's libraries: " + e.getMessage(), e);
            }
        }
        return instance;
    }

    private static List<Path> classPath() throws IOException {
        Path module = moduleLocation();
        if (Files.isDirectory(module)) { // Braid's own build, before the jar exists
            return Pattern.compile(File.pathSeparator)
                    .splitAsStream(System.getProperty("java.class.path"))
                    .map(Path::of)
                    .toList();
        }
        Path directory = new TemporaryDirectory("braid-lib-").path();
        List<Path> jars = new ArrayList<>();
        try (ZipFile bundle = new ZipFile(module.toFile())) {
            for (ZipEntry entry : Collections.list(bundle.entries())) {
                if (entry.getName().startsWith(BUNDLED) && !entry.isDirectory()) {
                    Path jar = directory.resolve(Path.of(entry.getName()).getFileName());
                    try (InputStream from = new BufferedInputStream(bundle.getInputStream(entry), COPY_BYTES);
                            OutputStream to = new BufferedOutputStream(Files.newOutputStream(jar), COPY_BYTES)) {
                        from.transferTo(to);
                    }
                    jars.add(jar);
                }
            }
        }
        jars.sort(Comparator.naturalOrder()); // braid-broker replaces two classes of kafka-clients
        return jars;
    }

    private static Path moduleLocation() throws IOException {
        URL location =
                NodeClassLoader.class.getProtectionDomain().getCodeSource().getLocation();
        try {
            return Path.of(location.toURI());
        } catch (URISyntaxException e) {
            throw new IOException("invalid class path entry " + location, e);
        }
    }
}
