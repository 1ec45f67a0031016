package disks

import (
	"github.com/kafkasim/kafkasim/models/flow/cleaners"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/uploads"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
)

// Input holds the run and the stages that this one uses.
type Input struct {
	*setup.Run
	Faults   *faults.Stage
	Cleaners *cleaners.Stage
	Uploads  *uploads.Stage
}

// A Stage holds the disk usage of one run, and computes the sizes of logs on demand.
type Stage struct {
	Input
	// sizes by partition when a broker's disk filled up; only with tiered storage
	fullDiskLogs map[kafka.BrokerID][]float64
	diskUsage    tally.ClusterOperations // only its fields about disks are used
}
