package io.braid.broker;

import io.braid.broker.config.NodeConfig;
import io.braid.broker.metrics.NodeMetrics;
import io.braid.broker.resource.DescriptorWatch;
import io.braid.broker.resource.HeapShares;
import io.braid.broker.shard.directory.LogDirectories;
import io.braid.log.config.LogConfig;
import io.braid.protocol.network.ReservedPort;
import io.braid.quorum.raft.QuorumNode;
import io.netty.channel.EventLoopGroup;
import java.util.List;

/**
 * The resources that a node opens before its broker, and closes after it.
 *
 * @param ports the reserved ports of {@code listeners}
 * @param fatal notified when the broker must stop
 */
record NodeResources(
        NodePlatform platform,
        NodeConfig config,
        HeapShares heap,
        NodeSecurity security,
        NodeMetrics metrics,
        SessionMetadata metadata,
        LogDirectories logs,
        LogConfig logConfig,
        ArchiveRole archive,
        List<ReservedPort> ports,
        DescriptorWatch descriptors,
        EventLoopGroup network,
        QuorumNode.FatalListener fatal) {}
