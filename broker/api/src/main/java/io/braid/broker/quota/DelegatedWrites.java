package io.braid.broker.quota;

import io.braid.broker.access.Caller;
import io.braid.broker.quota.QuotaAccounts.Account;
import io.braid.image.ClusterImage;
import java.util.Optional;
import java.util.stream.Stream;

/** Charges the records and topics that the broker writes for a user to that user's quotas, and to those of the topic's prefixes. Thread-safe. */
public record DelegatedWrites(QuotaAccounts accounts) {
    /** Returns the key of a quota that delays a write, as it would delay the user's own request. */
    public Optional<String> exceeded(Caller user, ClusterImage image, String topic) {
        if (image.topic(topic).isEmpty()
                && account(QuotaKey.CONTROLLER_MUTATION_RATE, user).debtMs() > 0) {
            return Optional.of(QuotaKey.CONTROLLER_MUTATION_RATE.key());
        }
        return byteRates(user, image, topic).anyMatch(account -> account.debtMs() > RequestUsage.TOLERANCE_MS)
                ? Optional.of(QuotaKey.PRODUCER_BYTE_RATE.key())
                : Optional.empty();
    }

    public void onWritten(Caller user, ClusterImage image, String topic, int bytes) {
        byteRates(user, image, topic).forEach(account -> charge(account, bytes));
    }

    public void onCreated(Caller user, int partitions) {
        charge(account(QuotaKey.CONTROLLER_MUTATION_RATE, user), partitions);
    }

    private static void charge(Account account, int amount) {
        account.charge(amount);
        account.report(amount, 0);
    }

    private Stream<Account> byteRates(Caller user, ClusterImage image, String topic) {
        return Stream.concat(
                Stream.of(account(QuotaKey.PRODUCER_BYTE_RATE, user)),
                image.topicLimits().of(topic).stream().map(use -> accounts.ofPrefix(use.prefix())));
    }

    private Account account(QuotaKey key, Caller user) {
        return accounts.of(key, user.principal().name(), user.clientId());
    }
}
