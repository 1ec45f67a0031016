package cluster

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/sim/regex"
)

// LogBytesByTopic returns the size of each topic's segments, summed over all replicas. Unlike
// DescribeLogDirs, it includes the disks of brokers that are down.
func (c *Cluster) LogBytesByTopic(ctx context.Context) (map[string]int64, error) {
	// stat exits with 1 for a segment that has just been deleted, and on an empty disk.
	listings, err := c.runOnBrokers(ctx, "stat -c '%s %n' "+dataDirectory+"/*/*.log || [ $? = 1 ]")
	if err != nil {
		return nil, fmt.Errorf("cannot read the sizes of the logs: %w", err)
	}
	return sumSegmentSizes(strings.Join(listings, "")), nil
}

var segmentSizePattern = regex.Lazy(`(?m)^(\d{1,18}) .*/(.+)-\d+/\d+\.log$`)

// sumSegmentSizes sums lines of the form "SIZE PATH" by topic. It skips deleted
// partitions, whose directories Kafka renames and keeps for a minute.
func sumSegmentSizes(listing string) map[string]int64 {
	sizes := map[string]int64{}
	for _, match := range segmentSizePattern().FindAllStringSubmatch(listing, -1) {
		size, _ := strconv.ParseInt(match[1], 10, 64) // The pattern matches only valid numbers.
		sizes[match[2]] += size
	}
	return sizes
}
