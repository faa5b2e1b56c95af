package io.braid.broker.view;

import java.io.IOException;

/** Fails one fetch of a view, because records after its offset were deleted before the consumer read them. */
public final class OvertakenException extends IOException {
    private static final long serialVersionUID = 1;
}
