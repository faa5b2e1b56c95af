package io.braid.protocol.page;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** One page of a group's partitions. */
public final class GroupPartitionsResponse extends PageResponse {
    /** Indicates an unknown offset or an unassigned partition. */
    public static final int NONE = -1;

    private List<Topic> topics = List.of();
    private List<GroupMember> members = List.of();
    private long lag;
    private boolean partialSum;
    private PartitionCursor next = PartitionCursor.START;

    /** The partitions of one topic, in ascending order. */
    public record Topic(String name, List<Partition> partitions) {
        public Topic {
            partitions = List.copyOf(partitions);
        }

        /** Returns whether the end of every partition with a committed offset is known. */
        public boolean isLagComplete() {
            return partitions.stream().noneMatch(one -> one.committed() != NONE && one.end() == NONE);
        }
    }

    /**
     * One partition.
     *
     * @param committed the committed offset, or {@link #NONE}
     * @param end the end offset visible to consumers, or {@link #NONE}
     * @param member an index into {@link #members}, or {@link #NONE}
     * @param lag the number of unread records; 0 if it is unknown
     */
    public record Partition(int number, long committed, long end, int member, long lag) {
        /** Creates a partition whose lag is {@code end - committed}, which is true of every topic except a view. */
        public Partition(int number, long committed, long end, int member) {
            this(number, committed, end, member, difference(committed, end));
        }

        private static long difference(long committed, long end) {
            return committed == NONE || end == NONE ? 0 : Math.max(0, end - committed);
        }
    }

    public GroupPartitionsResponse() {
        this(Errors.NONE);
    }

    public GroupPartitionsResponse(Errors error) {
        super(PageApis.GROUP_PARTITIONS, error);
    }

    /**
     * Creates a successful response.
     *
     * @param members the members that own partitions in this page
     * @param lag the total lag of this page
     * @param next the start of the next page, or {@link PartitionCursor#START} if there is none
     */
    public GroupPartitionsResponse(List<Topic> topics, List<GroupMember> members, long lag, PartitionCursor next) {
        this();
        this.topics = List.copyOf(topics);
        this.members = List.copyOf(members);
        this.lag = lag;
        this.next = next;
    }

    /** Creates a response with only the total lag, which is partial if it omits partitions whose leader did not respond. */
    public static GroupPartitionsResponse ofSum(long lag, boolean partial, PartitionCursor next) {
        GroupPartitionsResponse response = new GroupPartitionsResponse(List.of(), List.of(), lag, next);
        response.partialSum = partial;
        return response;
    }

    /** Returns whether {@link #lag} covers all committed offsets of this page. */
    public boolean isLagComplete() {
        return !partialSum && topics.stream().allMatch(Topic::isLagComplete);
    }

    public List<Topic> topics() {
        return topics;
    }

    public List<GroupMember> members() {
        return members;
    }

    public long lag() {
        return lag;
    }

    public PartitionCursor next() {
        return next;
    }

    @Override
    public String toString() {
        return super.toString() + List.of(topics, members, lag, next);
    }

    @Override
    void encodeBody(ByteWriter out) {
        out.writeList(topics, (to, topic) -> {
            to.writeString(topic.name());
            to.writeList(topic.partitions(), (row, partition) -> {
                row.writeVarint(partition.number());
                row.writeSigned(partition.committed());
                row.writeSigned(partition.end());
                row.writeSigned(partition.member());
            });
        });
        out.writeList(members, PageCodecs::writeGroupMember);
        out.writeVarlong(lag);
        PageCodecs.writePartitionCursor(out, next);
    }

    @Override
    void decodeBody(ByteReader in) {
        topics = in.readList(from -> new Topic(
                from.readString(),
                from.readList(row ->
                        new Partition(row.readVarint(), row.readSigned(), row.readSigned(), row.readSignedInt()))));
        members = in.readList(PageCodecs::readGroupMember);
        lag = in.readVarlong();
        next = PageCodecs.readPartitionCursor(in);
    }

    /** Writes the lag of every partition, but only if some lag is not {@code end - committed}. A partial sum writes 1 instead. */
    @Override
    protected void encodeExtension(ByteWriter out) {
        List<Partition> all =
                topics.stream().flatMap(topic -> topic.partitions().stream()).toList();
        if (all.stream().anyMatch(one -> one.lag() != Partition.difference(one.committed(), one.end()))) {
            all.forEach(one -> out.writeVarlong(one.lag()));
        } else if (partialSum) {
            out.writeVarint(1);
        }
    }

    @Override
    protected void decodeExtension(ByteReader in) {
        partialSum = error() == Errors.NONE && topics.isEmpty() && in.readVarint() == 1;
        List<Topic> counted = new ArrayList<>();
        for (Topic topic : topics) {
            List<Partition> partitions = new ArrayList<>();
            for (Partition one : topic.partitions()) {
                partitions.add(new Partition(one.number(), one.committed(), one.end(), one.member(), in.readVarlong()));
            }
            counted.add(new Topic(topic.name(), partitions));
        }
        topics = List.copyOf(counted);
    }
}
