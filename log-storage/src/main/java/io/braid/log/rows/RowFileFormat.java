package io.braid.log.rows;

/**
 * The layout of a row file: a header page followed by the pages of each section. Every page has {@value #PAGE_BYTES}
 * bytes, of which the last four are a CRC32C. Numbers are big-endian.
 *
 * <p>A page holds {@code floor(4092 / row size)} rows and is padded with zeros. It ends with a CRC32C of the file's
 * stamp (8 bytes), the page number (4 bytes) and the first 4092 bytes, so a misplaced page is detected. Every read
 * verifies it.
 *
 * <pre>
 * Offset  Size     Header field (page 0)
 * 0       8        BRAIDIDX for an index, BRAIDCKP for a checkpoint
 * 8       2        Format version, 1
 * 10      2        Bytes used in this page: 32 + 32 x sections
 * 12      4        Page size, 4096
 * 16      4        Number of sections
 * 20      4        0
 * 24      8        Stamp: a checkpoint's LSN, or an index's 31 x first LSN + end LSN
 * 32      32 each  Section descriptors, in page order
 * 4092    4        CRC32C
 * </pre>
 *
 * <pre>
 * Offset  Size  Section descriptor field
 * 0       2     Type
 * 2       2     Row size
 * 4       2     Flags. If bit 0 is set, a reader that does not know the type must reject the file
 * 6       2     0
 * 8       4     First page
 * 12      4     Number of pages
 * 16      8     Number of rows
 * 24      8     0
 * </pre>
 *
 * <p>Section type 1 holds attributes in 16-byte rows: tag (4), 0 (4), value (8).
 */
final class RowFileFormat {
    static final int PAGE_BYTES = 4096;
    static final int CRC_BYTES = 4;
    static final int PAYLOAD_BYTES = PAGE_BYTES - CRC_BYTES;
    static final short VERSION = 1;

    static final int FIRST_DESCRIPTOR = 32;

    static final int DESCRIPTOR_BYTES = 32;

    static final int MAX_SECTIONS = (PAYLOAD_BYTES - FIRST_DESCRIPTOR) / DESCRIPTOR_BYTES;

    private RowFileFormat() {}

    static int rowsPerPage(int rowBytes) {
        return PAYLOAD_BYTES / rowBytes;
    }

    static long pages(long rows, int rowBytes) {
        int perPage = rowsPerPage(rowBytes);
        return (rows + perPage - 1) / perPage;
    }
}
