// Prints a topic's committed records once franz-go has read all partitions to their ends: franz HOST:PORT TOPIC PARTITIONS
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	unfinished, err := strconv.Atoi(os.Args[3])
	if err != nil {
		log.Fatal(err)
	}
	client, err := kgo.NewClient(kgo.SeedBrokers(os.Args[1]), kgo.ConsumeTopics(os.Args[2]), kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.FetchMaxPartitionBytes(1024))
	if err != nil {
		log.Fatal(err)
	}
	for unfinished > 0 {
		fetches := client.PollFetches(context.Background())
		if err := fetches.Err(); err != nil {
			log.Fatal(err)
		}
		fetches.EachPartition(func(partition kgo.FetchTopicPartition) {
			for _, record := range partition.Records {
				fmt.Println(record.Partition, record.Offset, string(record.Value))
				if record.Offset+1 == partition.HighWatermark {
					unfinished--
				}
			}
		})
	}
}
