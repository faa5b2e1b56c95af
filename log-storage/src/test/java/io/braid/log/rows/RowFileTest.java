package io.braid.log.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.log.disk.IoSupplier;
import io.braid.log.disk.SegmentStore;
import io.braid.log.state.WouldBlockException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class RowFileTest {
    private static final long MAGIC = 0x5445535446494C45L;
    private static final Set<Integer> KNOWN = Set.of(2, 3);

    /** The exception that reports a corrupt file. */
    private static final class CorruptException extends IOException {
        private static final long serialVersionUID = 1L;

        CorruptException(String reason) {
            super(reason);
        }
    }

    private static void write(Path file, int rowBytes, int rows, int longRows) throws IOException {
        List<Section> sections = List.of(Section.of(2, rowBytes, rows), Section.of(3, Long.BYTES, longRows));
        try (RowFileWriter writer = new RowFileWriter(file, MAGIC, 77, sections)) {
            for (int row = 0; row < rows; row++) {
                writer.row().put((byte) row);
            }
            for (int row = 0; row < longRows; row++) {
                writer.row().putLong(row * 3L);
            }
            writer.commit();
        }
    }

    private static RowFile open(Path file) throws IOException {
        return RowFile.open(SegmentStore.LOCAL, file, MAGIC, KNOWN, CorruptException::new);
    }

    private static void readAll(Path file, int rows, int longRows) throws IOException {
        try (RowFile read = open(file)) {
            RowCursor cursor = new RowCursor();
            Section bytes = read.requiredSection(2, 1);
            Section longs = read.requiredSection(3, Long.BYTES);
            assertThat(bytes.rows()).isEqualTo(rows);
            assertThat(longs.rows()).isEqualTo(longRows);
            for (int row = rows - 1; row >= 0; row--) {
                assertThat(cursor.row(read, bytes, row).get()).isEqualTo((byte) row);
            }
            for (int row = 0; row < longRows; row++) {
                assertThat(cursor.row(read, longs, row).getLong()).isEqualTo(row * 3L);
            }
        }
    }

    @Property(seed = "1", tries = 60)
    void rowsAreReadAsWritten(
            @ForAll @IntRange(min = 1, max = 4092) int rowBytes,
            @ForAll @IntRange(min = 0, max = 600) int rows,
            @ForAll @IntRange(min = 0, max = 2000) int longRows)
            throws IOException {
        try (ScratchDirectory directory = new ScratchDirectory()) {
            Path file = directory.path().resolve("rows");
            write(file, rowBytes, rows, longRows);

            readAll(file, rows, longRows);
            try (RowFile read = open(file)) {
                read.verify();
                assertThat(read.fileBytes()).isEqualTo(Files.size(file));
            }
        }
    }

    @Example
    void lookupThatMustNotBlockReadsOnlyRecentPages() throws IOException {
        try (ScratchDirectory directory = new ScratchDirectory()) {
            Path file = directory.path().resolve("rows");
            write(file, 1, 0, 2000);
            try (RowFile read = open(file)) {
                Section longs = read.requiredSection(3, Long.BYTES);
                IntFunction<IoSupplier<Long>> row = number -> () -> {
                    RowCursor cursor = new RowCursor();
                    return cursor.row(read, longs, number).getLong();
                };
                long laterNs = TimeUnit.MINUTES.toNanos(2);

                assertThat(RowCursor.tracked(0, true, row.apply(1))).isEqualTo(3);

                assertThat(RowCursor.tracked(0, false, row.apply(2))).isEqualTo(6);
                assertThatThrownBy(() -> RowCursor.tracked(0, false, row.apply(1999)))
                        .isInstanceOf(WouldBlockException.class);
                assertThatThrownBy(() -> RowCursor.tracked(laterNs, false, row.apply(1)))
                        .isInstanceOf(WouldBlockException.class);
                assertThat(row.apply(1999).get()).isEqualTo(5997);
            }
        }
    }

    @Property(seed = "1", tries = 300)
    void anyChangedByteIsDetected(
            @ForAll @IntRange(min = 0, max = 4 * 4096 - 1) int at, @ForAll @IntRange(min = 1, max = 255) int flip)
            throws IOException {
        try (ScratchDirectory directory = new ScratchDirectory()) {
            Path file = directory.path().resolve("rows");
            write(file, 100, 30, 1000);
            byte[] bytes = Files.readAllBytes(file);
            bytes[at] ^= (byte) flip;
            Files.write(file, bytes);

            assertThatThrownBy(() -> readAll(file, 30, 1000))
                    .isInstanceOf(CorruptException.class)
                    .hasMessageContaining(file.toString());
        }
    }

    @Property(seed = "1", tries = 100)
    void truncationAtAnyPositionIsDetected(@ForAll @IntRange(min = 0, max = 4 * 4096 - 1) int bytes)
            throws IOException {
        try (ScratchDirectory directory = new ScratchDirectory()) {
            Path file = directory.path().resolve("rows");
            write(file, 100, 30, 1000);
            Files.write(file, Arrays.copyOf(Files.readAllBytes(file), bytes));

            assertThatThrownBy(() -> open(file)).isInstanceOf(CorruptException.class);
        }
    }

    @Test
    void misplacedPagesAreDetected() throws IOException {
        try (ScratchDirectory directory = new ScratchDirectory()) {
            Path file = directory.path().resolve("rows");
            write(file, 100, 0, 1500);
            byte[] bytes = Files.readAllBytes(file);
            System.arraycopy(bytes, 4096, bytes, 2 * 4096, 4096);
            Files.write(file, bytes);

            assertThatThrownBy(() -> readAll(file, 0, 1500)).hasMessageContaining("checksum mismatch in page 2");
        }
    }

    @Test
    void unknownSectionIsSkippedUnlessRequired() throws IOException {
        try (ScratchDirectory directory = new ScratchDirectory()) {
            Path file = directory.path().resolve("rows");
            writeEmpty(file, new Section(9, 8, false, 0, 0));
            open(file).close();

            writeEmpty(file, new Section(9, 8, true, 0, 0));
            assertThatThrownBy(() -> open(file)).hasMessageContaining("requires section type 9");
        }
    }

    private static void writeEmpty(Path file, Section section) throws IOException {
        try (RowFileWriter writer = new RowFileWriter(file, MAGIC, 1, List.of(section))) {
            writer.commit();
        }
    }

    @Test
    void newerFormatVersionIsRejected() throws IOException {
        try (ScratchDirectory directory = new ScratchDirectory()) {
            Path file = directory.path().resolve("rows");
            write(file, 100, 30, 1000);
            byte[] bytes = Files.readAllBytes(file);
            bytes[Long.BYTES + 1] = 2; // the format version follows the magic number
            Files.write(file, bytes);

            assertThatThrownBy(() -> open(file))
                    .hasMessageContaining("format version 2, but only version 1 is supported");
        }
    }

    @Test
    void closeWithoutCommitLeavesNoFile() throws IOException {
        try (ScratchDirectory directory = new ScratchDirectory()) {
            Path file = directory.path().resolve("rows");
            try (RowFileWriter writer = new RowFileWriter(file, MAGIC, 1, List.of(Section.of(2, 8, 10)))) {
                writer.row().putLong(1);
                assertThatThrownBy(writer::commit).isInstanceOf(IllegalStateException.class);
            }

            assertThat(directory.path()).isEmptyDirectory();
        }
    }
}
