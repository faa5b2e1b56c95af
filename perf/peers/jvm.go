package main

import (
	"context"
	"fmt"
	"os/exec"
	"regexp"
	"strconv"
	"time"
)

// sumJcmd runs a diagnostic command in each of Braid's nodes, and sums the number that the pattern captures.
func (t *trial) sumJcmd(command, pattern string) (total float64) {
	t.step("running "+command, func(ctx context.Context) error {
		for _, node := range t.nodes {
			text, err := exec.CommandContext(ctx, "jcmd", strconv.Itoa(node.running.Process.Pid), command).Output()
			match := regexp.MustCompile(pattern).FindSubmatch(text)
			if match == nil {
				return fmt.Errorf("jcmd printed no line like %s (%v); put a JDK for glibc on the PATH", pattern, err)
			}
			value, _ := strconv.ParseFloat(string(match[1]), 64)
			total += value
		}
		return nil
	})
	return total
}

// liveHeap returns the bytes of the objects that survive a full collection.
func (t *trial) liveHeap() float64 { return t.sumJcmd("GC.class_histogram", `\nTotal +\d+ +(\d+)`) }

// usedMemory returns a peer's resident memory. For Braid, it returns the live heap and the outstanding native allocations,
// because the resident size of a JVM depends on how much of its heap the collector has touched.
func (t *trial) usedMemory() float64 {
	if t.err != nil {
		return 0
	}
	if _, isJvm := t.server.(*braid); !isJvm {
		return t.sum((*process).memory)
	}
	cleanedUp := time.After(t.idle) // HotSpot frees its compilers' unused memory every five seconds.
	heap := t.liveHeap()
	<-cleanedUp
	return heap + 1024*t.sumJcmd("VM.info", `C-Heap outstanding allocations: (\d+)K`)
}
