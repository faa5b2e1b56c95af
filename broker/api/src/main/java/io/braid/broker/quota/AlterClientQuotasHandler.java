package io.braid.broker.quota;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.RespondingHandler;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.ConfigChange;
import io.braid.controller.ConfigChange.Operation;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.HostPattern;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.ApiError;

/** Handles AlterClientQuotas (KIP-546), which sets and removes quotas. The changes to one entity are atomic. */
public final class AlterClientQuotasHandler
        implements RespondingHandler<AlterClientQuotasRequestData, AlterClientQuotasResponseData> {
    private final MetadataSource metadata;

    public AlterClientQuotasHandler(MetadataSource metadata) {
        this.metadata = metadata;
    }

    @Override
    public CompletableFuture<AlterClientQuotasResponseData> respond(
            Caller caller, short version, AlterClientQuotasRequestData request) {
        AlterClientQuotasResponseData response = new AlterClientQuotasResponseData();
        List<ConfigChange> changes = new ArrayList<>();
        List<AlterClientQuotasResponseData.EntryData> submitted = new ArrayList<>();
        for (EntryData entry : request.entries()) {
            AlterClientQuotasResponseData.EntryData result = result(entry, ApiError.NONE);
            response.entries().add(result);
            String problem = validate(entry, metadata.image().metadataVersion());
            if (problem.isEmpty()) {
                changes.add(change(entry));
                submitted.add(result);
            } else {
                result.setErrorCode(Errors.INVALID_REQUEST.code()).setErrorMessage(problem);
            }
        }
        if (changes.isEmpty()) {
            return CompletableFuture.completedFuture(response);
        }
        return metadata.submit(new Command.AlterConfigs(changes, request.validateOnly()))
                .thenApply(done -> {
                    for (int i = 0; i < submitted.size(); i++) {
                        CommandResult.Item item = done.ok() ? done.items().get(i) : null;
                        Errors error = item == null ? done.error() : item.error();
                        String message = item == null ? done.message() : item.message();
                        if (error != Errors.NONE) {
                            submitted
                                    .get(i)
                                    .setErrorCode(error.code())
                                    .setErrorMessage(message.isEmpty() ? error.message() : message);
                        }
                    }
                    return response;
                });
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
                        ClusterImage.TOPIC_PREFIX_RESOURCE,
                        entity.names().get(QuotaEntity.TOPIC_PREFIX).orElseThrow(),
                        false,
                        operations)
                : new ConfigChange(ConfigChange.CLIENT_QUOTAS, entity.text(), false, operations);
    }

    private static QuotaEntity entity(EntryData entry) {
        Map<String, Optional<String>> names = new HashMap<>();
        entry.entity().forEach(part -> names.put(part.entityType(), Optional.ofNullable(part.entityName())));
        return QuotaEntity.of(names);
    }

    /** Returns why an entry is invalid, using Kafka's message where there is one, or "" if it is valid. */
    public static String validate(EntryData entry, int metadataVersion) {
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
            if (!op.remove()
                    && op.key().equals(QuotaKey.STORED_BYTES.key())
                    && metadataVersion < MetadataVersion.STORED_LIMITS) {
                return "Quota " + op.key() + " needs metadata.version " + MetadataVersion.STORED_LIMITS
                        + "; upgrade every node to this release, then run braid features upgrade";
            }
        }
        return "";
    }

    private static AlterClientQuotasResponseData.EntryData result(EntryData entry, ApiError error) {
        AlterClientQuotasResponseData.EntryData result = new AlterClientQuotasResponseData.EntryData()
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message());
        entry.entity().forEach(part -> result.entity()
                .add(new AlterClientQuotasResponseData.EntityData()
                        .setEntityType(part.entityType())
                        .setEntityName(part.entityName())));
        return result;
    }

    @Override
    public AlterClientQuotasResponseData failure(short version, AlterClientQuotasRequestData request, Errors error) {
        AlterClientQuotasResponseData response = new AlterClientQuotasResponseData();
        request.entries().forEach(entry -> response.entries().add(result(entry, new ApiError(error, error.message()))));
        return response;
    }
}
