package io.braid.broker.config.value;

import io.braid.protocol.text.Utf8;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/** Reads user-edited text files as UTF-8, or as a byte order mark indicates. Stateless and blocking. */
public final class TextFile {
    static final int MAX_BYTES = 16 << 20;

    private TextFile() {}

    /**
     * Returns the contents without the byte order mark.
     *
     * @throws IOException with a one-line message that names the file and the problem
     */
    public static String read(Path file) throws IOException {
        byte[] bytes;
        Charset charset;
        try (InputStream raw = Files.newInputStream(file)) {
            BOMInputStream in = BOMInputStream.builder()
                    .setInputStream(raw)
                    .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
                    .get();
            charset = in.hasBOM() ? Charset.forName(in.getBOMCharsetName()) : StandardCharsets.UTF_8;
            bytes = in.readNBytes(MAX_BYTES + 1);
        } catch (IOException e) {
            throw new IOException("cannot read " + file + ": " + reason(e), e);
        }
        if (bytes.length > MAX_BYTES) {
            throw new IOException("cannot read " + file + ": the file is larger than " + MAX_BYTES + " bytes");
        }

        ByteBuffer unread = ByteBuffer.wrap(bytes);
        Optional<String> text = Utf8.decode(unread, charset);
        if (text.isEmpty()) {
            long line = 1
                    + charset.decode(unread.flip())
                            .chars()
                            .filter(c -> c == '\n')
                            .count();
            throw new IOException(
                    "cannot read " + file + ": line " + line + " is not valid " + charset + "; save the file as UTF-8");
        }
        return text.get();
    }

    private static String reason(IOException e) {
        if (e instanceof NoSuchFileException) {
            return "no such file";
        }
        return e instanceof AccessDeniedException ? "permission denied" : String.valueOf(e.getMessage());
    }
}
