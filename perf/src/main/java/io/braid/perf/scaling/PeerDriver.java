package io.braid.perf.scaling;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;

/** A peer, its name in the results, and the directory with its packages. */
record PeerDriver(String name, Peer peer, Path lib) {

    /** Loads the {@link Peer} service, if any, from a class directory whose jars are in the subdirectory lib. */
    static Optional<PeerDriver> load(Path directory) throws IOException {
        Path lib = directory.toAbsolutePath().resolve("lib");
        if (!Files.isDirectory(lib)) {
            return Optional.empty();
        }
        List<URL> classPath = new ArrayList<>(List.of(directory.toUri().toURL()));
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(lib, "*.jar")) {
            for (Path jar : jars) {
                classPath.add(jar.toUri().toURL());
            }
        }
        // Hide Braid's libraries, because a peer's client needs its own versions of Netty and Jackson.
        ClassLoader loader = new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                return name.startsWith("io.braid.") ? Class.forName(name) : super.findClass(name);
            }
        };
        String name = directory.getFileName().toString();
        return ServiceLoader.load(Peer.class, loader).findFirst().map(peer -> new PeerDriver(name, peer, lib));
    }
}
