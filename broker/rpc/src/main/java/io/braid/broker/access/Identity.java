package io.braid.broker.access;

import io.braid.protocol.Principal;
import java.util.function.BooleanSupplier;

/**
 * An authenticated user. Thread-safe.
 *
 * @param valid false once the user has been deleted or its credentials have changed; never blocks
 */
public record Identity(Principal principal, BooleanSupplier valid) {

    /** Returns an identity that does not depend on stored credentials. */
    public static Identity permanent(Principal principal) {
        return new Identity(principal, () -> true);
    }
}
