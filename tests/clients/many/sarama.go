// sarama: sarama HOST:PORT write|list|read partitions|topics COUNT
package main

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/IBM/sarama"
)

const records = 100

func check(err error) {
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
}

// reader exits the program once it has consumed the expected number of records.
type reader struct{ left atomic.Int32 }

func (r *reader) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (r *reader) Cleanup(sarama.ConsumerGroupSession) error { return nil }
func (r *reader) ConsumeClaim(_ sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for range claim.Messages() {
		if r.left.Add(-1) == 0 {
			os.Exit(0)
		}
	}
	return nil
}

func main() {
	boot, action, wide := []string{os.Args[1]}, os.Args[2], os.Args[3] == "partitions"
	count, err := strconv.Atoi(os.Args[4])
	check(err)
	prefix := fmt.Sprintf("many-%d", count)
	config := sarama.NewConfig()
	config.Producer.Return.Successes = true
	config.Producer.Partitioner = sarama.NewManualPartitioner
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	client, err := sarama.NewClient(boot, config)
	check(err)
	matchingTopics := func() (names []string) {
		all, err := client.Topics()
		check(err)
		for _, name := range all {
			if strings.HasPrefix(name, prefix+"-") {
				names = append(names, name)
			}
		}
		return names
	}
	switch action {
	case "write":
		producer, err := sarama.NewSyncProducerFromClient(client)
		check(err)
		var messages []*sarama.ProducerMessage
		for i := 0; i < records; i++ {
			at := i * (count / records)
			message := &sarama.ProducerMessage{Topic: prefix, Partition: int32(at), Value: sarama.StringEncoder("value")}
			if !wide {
				message.Topic, message.Partition = fmt.Sprintf("%s-%d", prefix, at), 0
			}
			messages = append(messages, message)
		}
		check(producer.SendMessages(messages))
	case "list":
		found := 0
		if wide {
			partitions, err := client.Partitions(prefix)
			check(err)
			found = len(partitions)
		} else {
			found = len(matchingTopics())
		}
		if found != count {
			check(fmt.Errorf("found %d", found))
		}
	default:
		group, err := sarama.NewConsumerGroupFromClient(fmt.Sprintf("many-%d", time.Now().UnixNano()), client)
		check(err)
		topics := []string{prefix}
		if !wide {
			topics = matchingTopics()
		}
		r := &reader{}
		r.left.Store(records)
		for {
			check(group.Consume(context.Background(), topics, r))
		}
	}
}
