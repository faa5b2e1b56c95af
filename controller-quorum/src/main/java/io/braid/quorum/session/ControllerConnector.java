package io.braid.quorum.session;

import io.braid.image.ControllerImage;
import io.braid.quorum.ControllerChannel;

/** Creates channels to the controllers that a broker discovers in the metadata. Must not block. */
@FunctionalInterface
public interface ControllerConnector {
    ControllerChannel connect(ControllerImage controller);
}
