package io.braid.quorum;

import io.braid.image.ControllerImage;

/** Creates channels to the controllers that a broker discovers in the metadata. Must not block. */
@FunctionalInterface
public interface ControllerConnector {
    ControllerChannel connect(ControllerImage controller);
}
