package io.braid.protocol.scan;

import io.braid.protocol.Api;
import io.braid.protocol.ApiCatalog;

/** The keys and limits of the APIs for scans. All have version 0. */
public final class ScanApis {
    public static final short SCAN_FETCH = 10_130;
    public static final short LOCATE_OFFSETS = 10_131;
    public static final short RESUME_POINTS = 10_132;
    public static final short LIST_MATCHES = 10_133;
    public static final short VERSION = 0;

    /** The maximum number of shard positions in one request, over all its selections. */
    public static final int MAX_POSITIONS = 16_384;

    /** The maximum distance from the first partition of a LocateOffsets request to the end of its last range. */
    public static final int LOCATE_PARTITIONS = 32_768;

    /** The maximum number of partitions that ListMatches examines, and that LocateOffsets lists. */
    public static final int MAX_LISTED = 8_192;

    /** The maximum number of exceptions in a resume point. */
    public static final int MAX_EXCEPTIONS = 4_096;

    public static final ApiCatalog CATALOG = addTo(ApiCatalog.builder()).build();

    private ScanApis() {}

    public static Api api(short key) {
        return CATALOG.api(key).orElseThrow();
    }

    /** Adds the APIs to a client's catalog. */
    public static ApiCatalog.Builder addTo(ApiCatalog.Builder catalog) {
        return catalog.vendor(SCAN_FETCH, "ScanFetch", ScanFetchRequest::new, ScanFetchResponse::new)
                .vendor(LOCATE_OFFSETS, "LocateOffsets", LocateOffsetsRequest::new, LocateOffsetsResponse::new)
                .vendor(RESUME_POINTS, "ResumePoints", ResumePointsRequest::new, ResumePointsResponse::new)
                .vendor(LIST_MATCHES, "ListMatches", ListMatchesRequest::new, ListMatchesResponse::new);
    }
}
