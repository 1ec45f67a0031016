package models

import (
	"fmt"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// maxEventsForBatchModel is the largest number of events per run for which the batch model is
// chosen automatically (docs/days.md). That many events take a few seconds on one core.
const maxEventsForBatchModel = 20e6

// ChooseModel returns the name of the model that runs spec, or a user-facing error if none can. If
// requested is "" or "auto", it picks the yearly model for long scenarios with random faults, and
// otherwise prefers the batch model unless it would be slow.
func ChooseModel(spec *scenario.Spec, requested string) (string, error) {
	batchErr, flowErr := checkBatchModelSupport(spec), checkFeatureSupport(spec, scenario.FlowModel)
	switch requested {
	case "batch":
		return "batch", batchErr
	case "flow":
		return "flow", flowErr
	case "years":
		return "years", checkYearlyModelSupport(spec)
	case "", "auto":
		if spec.NeedsYearlyModel() {
			return "years", checkYearlyModelSupport(spec)
		}
	default:
		return "", fmt.Errorf("there is no plane %s; there are auto, batch, flow and years", requested)
	}
	if batchErr == nil && isSmallEnoughForBatchModel(spec) {
		return "batch", nil
	}
	return "flow", flowErr
}

// checkBatchModelSupport returns an error if the batch model cannot run spec.
func checkBatchModelSupport(spec *scenario.Spec) error {
	if err := checkFeatureSupport(spec, scenario.BatchModel); err != nil {
		return err
	}
	return checkSharedDiskLimit(spec)
}

// checkFeatureSupport returns an error if spec uses a feature that a model does not support.
func checkFeatureSupport(spec *scenario.Spec, model scenario.ModelSet) error {
	if unsupported := spec.UnsupportedBy(model); len(unsupported) > 0 {
		return fmt.Errorf("scenario %s: %s", spec.Name, unsupported[0].Message)
	}
	return nil
}

// isSmallEnoughForBatchModel reports whether the batch model simulates a run of spec in a few
// seconds.
func isSmallEnoughForBatchModel(spec *scenario.Spec) bool {
	return countPartitions(spec) <= maxPartitionsForBatchModel && batch.EstimateEvents(spec) <= maxEventsForBatchModel
}

// maxPartitionsForBatchModel is the most partitions for which the batch model is chosen automatically.
// Each invariant check visits every partition, which takes a few seconds per replication at this
// size.
const maxPartitionsForBatchModel = 20_000

func countPartitions(spec *scenario.Spec) int {
	n := 0
	for i := range spec.Topics {
		n += spec.Topics[i].Partitions
	}
	return n
}

// maxBrokersPerSharedDisk is how many brokers can share one machine's disk in models/host.
const maxBrokersPerSharedDisk = 64

// checkSharedDiskLimit returns an error if more brokers share a disk than the host model supports.
func checkSharedDiskLimit(spec *scenario.Spec) error {
	shared := 0
	for i := range spec.Clusters[0].Brokers {
		if spec.Clusters[0].Brokers[i].Hardware.DiskShared {
			shared++
		}
	}
	if shared > maxBrokersPerSharedDisk {
		return fmt.Errorf("not yet supported: %d brokers of scenario %s on one shared disk; the hardware profile shares it under at most %d, "+
			"so use fewer brokers, or a profile of machines of their own such as m7g.xlarge", shared, spec.Name, maxBrokersPerSharedDisk)
	}
	return nil
}

// TimeSeriesGrid returns the time grid of a scenario's time series, which measured runs also use.
func TimeSeriesGrid(spec *scenario.Spec) (result.Grid, error) {
	batchModel, err := batch.New(spec)
	if err != nil {
		return result.Grid{}, err
	}
	return batchModel.TimeSeriesGrid(), nil
}
