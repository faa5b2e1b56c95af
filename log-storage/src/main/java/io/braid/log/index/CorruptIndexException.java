package io.braid.log.index;

import java.io.IOException;

/** Thrown when an index file is corrupt or has an unknown version. The index must be rebuilt from its segment. */
public final class CorruptIndexException extends IOException {
    private static final long serialVersionUID = 1L;

    public CorruptIndexException(String reason) {
        super(reason);
    }
}
