package io.braid.broker;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;

/**
 * Excludes test classes from ArchUnit's analysis, including those in the test jars of other modules. It also excludes
 * the client library, whose TLS and SASL code links use, and which has its own rules.
 */
public final class ProductionClasses implements ImportOption {
    @Override
    public boolean includes(Location location) {
        return !location.contains("/test-classes/")
                && !location.contains("-tests.jar")
                && !location.contains("/io/braid/client/");
    }
}
