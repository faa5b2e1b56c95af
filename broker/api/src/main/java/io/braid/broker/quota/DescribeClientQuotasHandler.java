package io.braid.broker.quota;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.ImmediateHandler;
import io.braid.broker.handler.MetadataSource;
import io.braid.image.config.Configs;
import java.util.Set;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntityData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntryData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.ValueData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.ApiError;

/** Handles DescribeClientQuotas (KIP-546): returns the quotas that match a filter. */
public record DescribeClientQuotasHandler(MetadataSource metadata)
        implements ImmediateHandler<DescribeClientQuotasRequestData, DescribeClientQuotasResponseData> {
    static final Set<String> TYPES =
            Set.of(ClientQuotaEntity.USER, ClientQuotaEntity.CLIENT_ID, ClientQuotaEntity.IP, QuotaEntity.TOPIC_PREFIX);

    @Override
    public DescribeClientQuotasResponseData respondNow(
            Caller caller, short version, DescribeClientQuotasRequestData request) {
        DescribeClientQuotasResponseData response = new DescribeClientQuotasResponseData();
        try {
            QuotaFilter filter = QuotaFilter.of(request);
            ClientQuotas.of(metadata.image()).forEach((entity, quotas) -> {
                if (filter.matches(entity)) {
                    response.entries().add(entry(entity, quotas));
                }
            });
        } catch (InvalidRequestException | UnsupportedVersionException e) {
            ApiError error = ApiError.fromThrowable(e);
            return failure(version, request, error.error()).setErrorMessage(error.message());
        }
        return response;
    }

    static EntryData entry(QuotaEntity entity, Configs quotas) {
        EntryData entry = new EntryData();
        entity.names()
                .forEach((type, name) ->
                        entry.entity().add(new EntityData().setEntityType(type).setEntityName(name.orElse(null))));
        quotas.forEach(
                (key, value) -> entry.values().add(new ValueData().setKey(key).setValue(Double.parseDouble(value))));
        return entry;
    }

    @Override
    public DescribeClientQuotasResponseData failure(
            short version, DescribeClientQuotasRequestData request, Errors error) {
        return new DescribeClientQuotasResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(error.message())
                .setEntries(null);
    }
}
