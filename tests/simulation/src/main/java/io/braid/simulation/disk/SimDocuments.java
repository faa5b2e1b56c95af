package io.braid.simulation.disk;

import io.braid.log.disk.DocumentQueue;
import io.braid.log.write.SegmentWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Writes Chronicle Queue's frames through a channel. Its metadata frames have no meaningful content. */
final class SimDocuments implements DocumentQueue {
    private static final int FRAME_BYTES = 4;
    private static final int METADATA = 0x4000_0000;
    private static final int INCOMPLETE = 0x8000_0000;
    private static final int END_MARK = METADATA | INCOMPLETE;
    private static final int METADATA_BYTES = 700;

    /** Far fewer than between two of Chronicle's indexes, so that small segments also contain metadata frames. */
    private static final int DOCUMENTS_PER_INDEX = 8;

    private final Path directory;
    private FileChannel channel;

    /** The position of the open document's frame, or of the next frame. */
    private long frame;

    private int documents;

    SimDocuments(Path directory) {
        this.directory = directory;
    }

    @Override
    public void roll(int segment) throws IOException {
        if (channel != null) {
            writeFrame(END_MARK);
            channel.close();
        }
        Path file = Files.move(
                SegmentWriter.preallocatedFile(directory, segment), SegmentWriter.cycleFile(directory, segment));
        channel = FileChannel.open(file, StandardOpenOption.WRITE);
        frame = 0;
        writeMetadata();
    }

    @Override
    public long begin() throws IOException {
        if (++documents % DOCUMENTS_PER_INDEX == 0) {
            writeMetadata();
        }
        writeFrame(INCOMPLETE);
        return frame + FRAME_BYTES;
    }

    @Override
    public void put(long position, ByteBuffer source, int index, int length) throws IOException {
        channel.write(source.slice(index, length), position);
    }

    @Override
    public void pad(long from, long to) throws IOException {
        channel.write(ByteBuffer.allocate((int) (to - from)), from);
    }

    @Override
    public void commit(long sizeBytes) throws IOException {
        writeFrame(Math.toIntExact(sizeBytes));
        frame += FRAME_BYTES + sizeBytes;
    }

    @Override
    public void close() {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Leaves the frame incomplete. */
    @Override
    public void rollback() {}

    private void writeMetadata() throws IOException {
        writeFrame(METADATA | METADATA_BYTES);
        frame += FRAME_BYTES + METADATA_BYTES;
    }

    private void writeFrame(int header) throws IOException {
        channel.write(ByteBuffer.allocate(FRAME_BYTES).putInt(0, Integer.reverseBytes(header)), frame);
    }
}
