package io.braid.broker.operator;

import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Reports certificates that expire soon. Pure. */
public final class CertificateIssues {
    /** Less than the 30 days before expiry at which cert-manager and ACME clients usually renew. */
    private static final long WARNING_DAYS = 21;

    private CertificateIssues() {}

    /** Returns whether a certificate needs a renewal. */
    public static boolean isDue(long remainingSeconds) {
        return remainingSeconds < TimeUnit.DAYS.toSeconds(WARNING_DAYS);
    }

    /**
     * Returns an issue if the certificate needs a renewal.
     *
     * @param certificate the start of the message, such as "a certificate in ssl.keystore.location"
     */
    public static Optional<HealthIssue> of(String node, String certificate, long remainingSeconds) {
        if (!isDue(remainingSeconds)) {
            return Optional.empty();
        }
        long hours = TimeUnit.SECONDS.toHours(remainingSeconds);
        String time = hours >= 48 ? hours / 24 + " days" : hours >= 2 ? hours + " hours" : "less than 2 hours";
        return Optional.of(Alert.CERTIFICATE_EXPIRES.issue(
                node,
                certificate + (remainingSeconds < 0 ? " has expired" : " expires in " + time),
                "renew the certificate that event=certificate_expires names in the node's log; for those of braid"
                        + " secure, run it again and install the new files"));
    }
}
