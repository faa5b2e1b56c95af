package io.braid.broker.quota;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.ImmediateHandler;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.PageCollector;
import io.braid.image.config.Configs;
import io.braid.protocol.page.ListPageRequest;
import io.braid.protocol.page.ListPageResponse;
import io.braid.protocol.page.PageApis;
import java.util.concurrent.Executor;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/** Handles DescribeClientQuotasPage, which is DescribeClientQuotas with pagination. IP entities come first. */
public record QuotasPageHandler(MetadataSource metadata, Executor executor)
        implements ImmediateHandler<ListPageRequest, ListPageResponse> {
    static final int PAGE = 10_000;

    private record Quotas(QuotaEntity entity, Configs values) {}

    @Override
    public ListPageResponse respondNow(Caller caller, short version, ListPageRequest request) {
        QuotaFilter filter;
        try {
            filter = QuotaFilter.of((DescribeClientQuotasRequestData) request.request());
        } catch (InvalidRequestException | UnsupportedVersionException e) {
            return failure(version, request, Errors.forException(e));
        }
        PageCollector<Quotas> next = new PageCollector<>(request.after(), PAGE);
        ClientQuotas.forEachIn(metadata.image(), (text, quotas) -> {
            String key = (text.startsWith(ClientQuotaEntity.IP) ? "0" : "1") + text;
            if (next.mayInclude(key)) {
                QuotaEntity entity = QuotaEntity.parse(text);
                if (filter.matches(entity)) {
                    next.offer(key, new Quotas(entity, quotas));
                }
            }
        });
        PageCollector.Page<Quotas> page = next.page();
        DescribeClientQuotasResponseData response = new DescribeClientQuotasResponseData();
        page.entries()
                .forEach(one -> response.entries().add(DescribeClientQuotasHandler.entry(one.entity(), one.values())));
        return new ListPageResponse(PageApis.QUOTAS, response, page.next());
    }

    @Override
    public ListPageResponse failure(short version, ListPageRequest request, Errors error) {
        return new ListPageResponse(PageApis.QUOTAS, error);
    }
}
