package io.braid.simulation.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/** An open file or directory on a simulated disk. Its locks always succeed. */
final class SimChannel extends FileChannel {
    private static final int MAX_TRANSFER_BYTES = 64 << 10;

    private final SimFileSystem files;
    private final Path path;
    private final Inode inode;
    private final boolean writable;
    private long position;

    SimChannel(SimFileSystem files, Path path, Inode inode, boolean writable) {
        this.files = files;
        this.path = path;
        this.inode = inode;
        this.writable = writable;
    }

    private void checkOpen() throws IOException {
        files.checkOpen();
        if (!isOpen()) {
            throw new ClosedChannelException();
        }
    }

    /** Lets other threads run before an access, which is then atomic. They may close the channel or kill the process. */
    private void await(SimDisk.Access access) throws IOException {
        checkOpen();
        files.disk.await(access);
        checkOpen();
    }

    private SimFile file() throws IOException {
        checkOpen();
        return (SimFile) inode;
    }

    private SimFile writableFile() throws IOException {
        if (!writable) {
            throw new NonWritableChannelException();
        }
        return file();
    }

    @Override
    public int read(ByteBuffer target, long at) throws IOException {
        await(SimDisk.Access.READ);
        int start = target.position();
        int bytes = file().read(target.duplicate(), at);
        if (bytes > 0) {
            files.disk.onRead(path, target.slice(start, bytes));
            target.position(start + bytes);
        }
        return bytes;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        int bytes = read(target, position);
        position += Math.max(0, bytes);
        return bytes;
    }

    @Override
    public long read(ByteBuffer[] targets, int offset, int length) {
        throw new UnsupportedOperationException();
    }

    @Override
    public int write(ByteBuffer source, long at) throws IOException {
        await(SimDisk.Access.WRITE);
        SimFile file = writableFile();
        int bytes = source.remaining();
        if (bytes > 0) {
            CRC32C crc = new CRC32C();
            crc.update(source.duplicate());
            files.disk.admit(
                    "write " + path + " at " + at + " bytes " + bytes + " crc " + crc.getValue(),
                    file.missingBytes(at, bytes));
            file.write(source, at);
        }
        return bytes;
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
        int bytes = write(source, position);
        position += bytes;
        return bytes;
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) throws IOException {
        long bytes = 0;
        for (int i = offset; i < offset + length; i++) {
            bytes += write(sources[i]);
        }
        return bytes;
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public FileChannel position(long newPosition) {
        position = newPosition;
        return this;
    }

    @Override
    public long size() throws IOException {
        return file().size();
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
        if (size < writableFile().size()) {
            files.disk.admit("truncate " + path + " to " + size, 0);
            file().resize(size);
        }
        position = Math.min(position, size);
        return this;
    }

    @Override
    public void force(boolean metadata) throws IOException {
        await(SimDisk.Access.FSYNC);
        try {
            files.disk.admit("fsync " + path, 0);
        } catch (IOException e) {
            if (files.disk.isMounted(files) && inode instanceof SimFile file) {
                file.onFailedForce();
            }
            throw e;
        }
        inode.force();
    }

    @Override
    public FileLock tryLock(long from, long size, boolean shared) {
        return lock(from, size, shared);
    }

    @Override
    public FileLock lock(long from, long size, boolean shared) {
        return new FileLock(this, from, size, shared) {
            @Override
            public boolean isValid() {
                return isOpen();
            }

            @Override
            public void release() {}
        };
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long from, long size) throws IOException {
        if (!files.disk.isMappable() || !mode.equals(MapMode.READ_ONLY) || from != 0) {
            throw new UnsupportedOperationException();
        }
        return file().map(size);
    }

    @Override
    public long transferTo(long from, long count, WritableByteChannel target) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(count, MAX_TRANSFER_BYTES));
        return read(bytes, from) > 0 ? target.write(bytes.flip()) : 0;
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long from, long count) {
        throw new UnsupportedOperationException();
    }

    @Override
    protected void implCloseChannel() {}
}
