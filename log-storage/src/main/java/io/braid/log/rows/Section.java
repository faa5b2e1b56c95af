package io.braid.log.rows;

/**
 * A sequence of rows of one kind in a {@link RowFile}.
 *
 * @param type the kind of rows; readers skip unknown types
 * @param rowBytes the row size; a newer writer may append fields, which older readers skip
 * @param required whether a reader that does not know the type must reject the file
 * @param firstPage the number of the section's first page
 * @param rows the number of rows
 */
public record Section(int type, int rowBytes, boolean required, int firstPage, long rows) {
    public Section {
        if (type < 0 || type > 0xFFFF || rowBytes < 1 || rowBytes > RowFileFormat.PAYLOAD_BYTES || rows < 0) {
            throw new IllegalArgumentException("type=" + type + " rowBytes=" + rowBytes + " rows=" + rows);
        }
    }

    /** Describes a section to be written. The writer assigns its first page. */
    public static Section of(int type, int rowBytes, long rows) {
        return new Section(type, rowBytes, false, 0, rows);
    }

    /** Returns the number of rows in a full page. */
    public int rowsPerPage() {
        return RowFileFormat.rowsPerPage(rowBytes);
    }

    public long pages() {
        return RowFileFormat.pages(rows, rowBytes);
    }

    Section at(int page) {
        return new Section(type, rowBytes, required, page, rows);
    }
}
