// franz-go: franz HOST:PORT write|list|read partitions|topics COUNT
package main

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const records = 100

func check(err error) {
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
}

func main() {
	action, wide, ctx := os.Args[2], os.Args[3] == "partitions", context.Background()
	count, err := strconv.Atoi(os.Args[4])
	check(err)
	prefix := fmt.Sprintf("many-%d", count)
	options := []kgo.Opt{kgo.SeedBrokers(os.Args[1]), kgo.RecordPartitioner(kgo.ManualPartitioner())}
	if action == "read" {
		options = append(options, kgo.ConsumerGroup(fmt.Sprintf("many-%d", time.Now().UnixNano())),
			kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
		if wide {
			options = append(options, kgo.ConsumeTopics(prefix))
		} else {
			options = append(options, kgo.ConsumeRegex(), kgo.ConsumeTopics("^"+prefix+"-.*"))
		}
	}
	client, err := kgo.NewClient(options...)
	check(err)
	switch action {
	case "write":
		var batch []*kgo.Record
		for i := 0; i < records; i++ {
			at := i * (count / records)
			record := &kgo.Record{Topic: prefix, Partition: int32(at), Value: []byte("value")}
			if !wide {
				record.Topic, record.Partition = fmt.Sprintf("%s-%d", prefix, at), 0
			}
			batch = append(batch, record)
		}
		check(client.ProduceSync(ctx, batch...).FirstErr())
	case "list":
		request := kmsg.NewPtrMetadataRequest()
		if wide {
			topic := kmsg.NewMetadataRequestTopic()
			topic.Topic = &prefix
			request.Topics = append(request.Topics, topic)
		}
		response, err := request.RequestWith(ctx, client)
		check(err)
		found := 0
		for _, topic := range response.Topics {
			if wide {
				found = len(topic.Partitions)
			} else if strings.HasPrefix(*topic.Topic, prefix+"-") {
				found++
			}
		}
		if found != count {
			check(fmt.Errorf("found %d", found))
		}
	default:
		for left := records; left > 0; {
			fetches := client.PollFetches(ctx)
			check(fetches.Err())
			left -= fetches.NumRecords()
		}
	}
	os.Exit(0)
}
