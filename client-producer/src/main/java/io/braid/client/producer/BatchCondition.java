package io.braid.client.producer;

import io.braid.protocol.AppendCondition;
import io.braid.protocol.keys.KeyCondition;
import io.braid.protocol.keys.KeyRequirement;
import io.braid.protocol.keys.KeyVersion;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;

/** The condition of a {@link Batch}. Immutable. */
sealed interface BatchCondition {
    void addTo(PartitionProduceData request);

    /** Returns the failure if a response ends the batch because of this condition. No attempt was appended in that case. */
    Optional<RuntimeException> conflictIn(PartitionProduceResponse response, Batch batch);

    /** Requires the partition to end at an offset. */
    record EndsAt(long offset) implements BatchCondition {
        @Override
        public void addTo(PartitionProduceData request) {
            AppendCondition.add(request, offset);
        }

        @Override
        public Optional<RuntimeException> conflictIn(PartitionProduceResponse response, Batch batch) {
            OptionalLong end = AppendCondition.endIn(response);
            return end.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new AppendConflictException(
                            batch.partition.topic.name, batch.partition.partition, offset, end.getAsLong()));
        }
    }

    /** Requires a key to be at a version, for a batch of a transaction. */
    record OnKey(KeyRequirement key) implements BatchCondition {
        private static final int MIN_ATTEMPTS = 4;

        @Override
        public void addTo(PartitionProduceData request) {
            KeyRequirement.add(request, List.of(key));
        }

        /** Stops waiting for a locked key after a random time, so that one of two crossing transactions gives way first. */
        @Override
        public Optional<RuntimeException> conflictIn(PartitionProduceResponse response, Batch batch) {
            Errors error = Errors.forCode(response.errorCode());
            boolean givesWay = error == KeyCondition.UNDECIDED
                    && batch.attempts >= MIN_ATTEMPTS
                    && ThreadLocalRandom.current().nextBoolean();
            Optional<String> current = KeyRequirement.unmetIn(response).values().stream()
                    .findFirst()
                    .map(KeyVersion::toString);
            return error == KeyCondition.CONFLICT || givesWay
                    ? Optional.of(new KeyConflictException(response.errorMessage(), current))
                    : Optional.empty();
        }
    }
}
