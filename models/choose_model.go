package models

import (
	"cmp"
	"fmt"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// maxEventsForBatchModel is the largest number of events per run for which the batch model is
// chosen automatically (docs/days.md). That many events take a few seconds on one core.
const maxEventsForBatchModel = 20e6

// ChooseModel returns the name of the model that runs spec, or a user-facing error if none can. If
// requested is "" or "auto", it picks the yearly model for long scenarios with random faults, and
// otherwise prefers the batch model unless it would be slow.
func ChooseModel(spec *scenario.Spec, requested string) (string, error) {
	batchErr, flowErr := CheckBatchModelSupport(spec), firstProblem(spec, spec.BlockingProblems())
	switch requested {
	case modelname.Batch:
		if batchErr != nil && flowErr == nil {
			return modelname.Batch, fmt.Errorf("%w; remove --plane batch", batchErr)
		}
		return modelname.Batch, flowErr
	case modelname.Flow:
		return modelname.Flow, flowErr
	case modelname.Yearly:
		return modelname.Yearly, checkYearlyModelSupport(spec)
	case "", modelname.Auto:
		if spec.NeedsYearlyModel() {
			return modelname.Yearly, checkYearlyModelSupport(spec)
		}
	default:
		return "", fmt.Errorf("--plane %s is not valid; use auto, batch, flow or years", requested)
	}
	if batchErr == nil && isSmallEnoughForBatchModel(spec) {
		return modelname.Batch, nil
	}
	return modelname.Flow, flowErr
}

// CheckBatchModelSupport returns an error if the batch model cannot run spec.
func CheckBatchModelSupport(spec *scenario.Spec) error {
	if err := firstProblem(spec, spec.UnsupportedBy(scenario.BatchModel)); err != nil {
		return err
	}
	return cmp.Or(checkSharedDiskLimit(spec), batch.CheckGroupLimit(spec))
}

// firstProblem returns the first of a scenario's problems as an error, or nil if there is none.
func firstProblem(spec *scenario.Spec, problems []scenario.Problem) error {
	if len(problems) > 0 {
		return fmt.Errorf("scenario %s: %s", spec.Name, problems[0].Message)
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
		return fmt.Errorf("scenario %s: the batch model cannot simulate %d brokers on one shared disk (the limit is %d, and a profile such as m7g.xlarge gives each broker its own)",
			spec.Name, shared, maxBrokersPerSharedDisk)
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
