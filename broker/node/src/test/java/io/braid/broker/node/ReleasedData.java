package io.braid.broker.node;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * Data directories written by earlier releases. Never regenerate the archives: a test that fails on them shows that an
 * upgrade would fail.
 */
public final class ReleasedData {
    private ReleasedData() {}

    public static void unpack(String archive, Path data) throws IOException {
        try (InputStream file = ReleasedData.class.getResourceAsStream(archive);
                ZipInputStream zip = new ZipInputStream(file)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path to = data.resolve(entry.getName());
                Files.createDirectories(entry.isDirectory() ? to : to.getParent());
                if (!entry.isDirectory()) {
                    Files.copy(zip, to);
                }
            }
        }
    }
}
