package io.braid.broker.quota;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.CommandBatch;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.RespondingHandler;
import io.braid.controller.Command;
import io.braid.controller.ConfigChange;
import io.braid.controller.ConfigChange.Operation;
import io.braid.image.acl.HostPattern;
import io.braid.image.config.ConfigResourceType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.ApiError;

/** Handles AlterClientQuotas (KIP-546), which sets and removes quotas. The changes to one entity are atomic. */
public record AlterClientQuotasHandler(MetadataSource metadata)
        implements RespondingHandler<AlterClientQuotasRequestData, AlterClientQuotasResponseData> {
    @Override
    public CompletableFuture<AlterClientQuotasResponseData> respond(
            Caller caller, short version, AlterClientQuotasRequestData request) {
        CommandBatch<ConfigChange> batch = new CommandBatch<>();
        for (EntryData entry : request.entries()) {
            String problem = validate(entry);
            if (problem.isEmpty()) {
                batch.add(change(entry));
            } else {
                batch.addResult(new ApiError(Errors.INVALID_REQUEST, problem));
            }
        }
        return batch.submit(changes -> metadata.submit(new Command.AlterConfigs(changes, request.validateOnly())))
                .thenApply(errors -> response(request, errors::get));
    }

    /** Converts a valid entry to the form in which the metadata stores quotas. */
    public static ConfigChange change(EntryData entry) {
        List<Operation> operations = new ArrayList<>();
        for (OpData op : entry.ops()) {
            operations.add(
                    op.remove() ? Operation.delete(op.key()) : Operation.set(op.key(), Double.toString(op.value())));
        }
        QuotaEntity entity = entity(entry);
        return entity.holder() == QuotaKey.Holder.TOPIC_PREFIX
                ? new ConfigChange(
                        ConfigResourceType.PREFIX_QUOTAS,
                        entity.names().get(QuotaEntity.TOPIC_PREFIX).orElseThrow(),
                        false,
                        operations)
                : new ConfigChange(ConfigResourceType.QUOTAS_AND_FEATURES, entity.text(), false, operations);
    }

    private static QuotaEntity entity(EntryData entry) {
        Map<String, Optional<String>> names = new HashMap<>();
        entry.entity().forEach(part -> names.put(part.entityType(), Optional.ofNullable(part.entityName())));
        return QuotaEntity.of(names);
    }

    /** Returns why an entry is invalid, using Kafka's message where there is one, or "" if it is valid. */
    public static String validate(EntryData entry) {
        Set<String> types = new HashSet<>();
        for (EntityData part : entry.entity()) {
            if (!types.add(part.entityType())) {
                return "Invalid client quota entity, duplicate entity entry " + part.entityType();
            }
            if (!DescribeClientQuotasHandler.TYPES.contains(part.entityType())) {
                return "Unhandled client quota entity type: " + part.entityType();
            }
            if (part.entityName() != null && part.entityName().isEmpty()) {
                return "Empty " + part.entityType() + " not supported";
            }
        }
        if (types.isEmpty()) {
            return "Invalid empty client quota entity";
        }
        QuotaEntity entity = entity(entry);
        if (entity.holder() != QuotaKey.Holder.CLIENT && types.size() > 1) {
            return "Invalid quota entity combination: only user and client-id can be combined";
        }
        if (entity.holder() == QuotaKey.Holder.TOPIC_PREFIX
                && entity.names().get(QuotaEntity.TOPIC_PREFIX).isEmpty()) {
            return "There is no default for topic-prefix";
        }
        Optional<String> address = entity.names().getOrDefault(ClientQuotaEntity.IP, Optional.empty());
        if (address.isPresent() && !HostPattern.of(address.get()).isNumeric()) {
            return address.get() + " is not a valid IP";
        }
        Set<String> keys = new HashSet<>();
        for (OpData op : entry.ops()) {
            if (!keys.add(op.key())) {
                return "Duplicate quota key " + op.key();
            }
            String problem = op.remove() ? "" : QuotaKey.validate(op.key(), op.value(), entity);
            if (!problem.isEmpty()) {
                return problem;
            }
        }
        return "";
    }

    private static AlterClientQuotasResponseData response(
            AlterClientQuotasRequestData request, IntFunction<ApiError> results) {
        AlterClientQuotasResponseData response = new AlterClientQuotasResponseData();
        for (EntryData entry : request.entries()) {
            ApiError error = results.apply(response.entries().size());
            AlterClientQuotasResponseData.EntryData result = new AlterClientQuotasResponseData.EntryData()
                    .setErrorCode(error.error().code())
                    .setErrorMessage(error.message());
            entry.entity()
                    .forEach(part -> result.entity()
                            .add(new AlterClientQuotasResponseData.EntityData()
                                    .setEntityType(part.entityType())
                                    .setEntityName(part.entityName())));
            response.entries().add(result);
        }
        return response;
    }

    @Override
    public AlterClientQuotasResponseData failure(short version, AlterClientQuotasRequestData request, Errors error) {
        return response(request, index -> new ApiError(error, error.message()));
    }
}
