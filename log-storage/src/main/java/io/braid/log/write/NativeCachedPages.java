package io.braid.log.write;

import io.braid.log.disk.CachedPages;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import jnr.ffi.LibraryLoader;
import jnr.ffi.annotations.IgnoreError;
import net.openhft.posix.PosixAPI;
import org.agrona.BufferUtil;

/** Reads with Linux's {@code RWF_NOWAIT}. On a file system without that flag, every read fails. Thread-safe. */
final class NativeCachedPages implements CachedPages {
private static final int O_RDONLY = 0;
private static final int RWF_NOWAIT = 8;
private static final int IOVEC_BYTES = 2 * Long.BYTES;
private static final int MAX_READ_BYTES = 4 << 10;

/** Null if the system lacks the call. */
private static final LibC LIB_C = load();

/** An iovec, followed by the space that it describes. */
private static final ThreadLocal<ByteBuffer> BUFFERS = ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(IOVEC_BYTES + MAX_READ_BYTES).order(ByteOrder.nativeOrder()));

private final int fd;

/** The required function of the C library. */
public interface LibC { @IgnoreError long preadv2(int fd, long iovec, int count, long offset, int flags); }

private NativeCachedPages(int fd) { this.fd = fd; }

private static LibC load() {
try {
LibC loaded = LibraryLoader.create(LibC.class).failImmediately().load("c");
loaded.preadv2(-1, 0, 0, 0, 0); // Throws if the function is missing.
return jnr.ffi.Runtime.getSystemRuntime().addressSize() == Long.BYTES ? loaded : null;
} catch (RuntimeException | LinkageError e) { return null; }
}

static CachedPages open(Path file) {
int fd = LIB_C == null ? -1 : PosixAPI.posix().open(file.toString(), O_RDONLY, 0);
return fd < 0 ? NONE : new NativeCachedPages(fd);
}

@Override public boolean tryRead(byte[] into, int length, long position) {
if (length > MAX_READ_BYTES) { return false; }
ByteBuffer buffer = BUFFERS.get();
long iovec = BufferUtil.address(buffer);
buffer.putLong(0, iovec + IOVEC_BYTES).putLong(Long.BYTES, length);
if (LIB_C.preadv2(fd, iovec, 1, position, RWF_NOWAIT) != length) { return false; }
buffer.get(IOVEC_BYTES, into, 0, length);
return true;
}

@Override public void close() { PosixAPI.posix().close(fd); }
}
