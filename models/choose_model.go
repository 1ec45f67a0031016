package models

import (
	"fmt"
	"strings"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow"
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
	batchErr, flowErr := checkBatchModelSupport(spec), checkFlowModelSupport(spec)
	switch requested {
	case "batch":
		return "batch", batchErr
	case "flow":
		return "flow", flowErr
	case "years":
		return "years", checkYearlyModelSupport(spec)
	case "", "auto":
		if needsYearlyModel(spec) {
			return "years", checkYearlyModelSupport(spec)
		}
	default:
		return "", fmt.Errorf("there is no plane %s; there are auto, batch, flow and years", requested)
	}
	exceededLimit := describeExceededBatchModelLimit(spec)
	switch {
	case batchErr == nil && exceededLimit == "":
		return "batch", nil
	case flowErr == nil:
		return "flow", nil
	}
	return "", noSuitableModelError(spec, batchErr, exceededLimit)
}

// checkBatchModelSupport returns an error if the batch model cannot run spec.
func checkBatchModelSupport(spec *scenario.Spec) error {
	if unsupported := spec.UnsupportedBy(scenario.BatchModel); len(unsupported) > 0 {
		return fmt.Errorf("scenario %s: %s", spec.Name, unsupported[0].Message)
	}
	return checkSharedDiskLimit(spec)
}

// checkFlowModelSupport returns an error if the flow model cannot run spec.
func checkFlowModelSupport(spec *scenario.Spec) error {
	if unsupported := spec.UnsupportedBy(scenario.FlowModel); len(unsupported) > 0 {
		return fmt.Errorf("scenario %s: %s", spec.Name, unsupported[0].Message)
	}
	if feature, line := flow.FindUnsupportedFault(spec); feature != "" {
		return fmt.Errorf("%s:%d: not yet supported: a day with %s; leave it out, or simulate a few minutes around it with --plane batch", spec.Source, line, feature)
	}
	return nil
}

// noSuitableModelError returns the error for a scenario that the flow model does not support and
// for which the batch model is not chosen either. The batch model may lack a feature, reject the
// scenario with batchErr, or be too slow for its size.
func noSuitableModelError(spec *scenario.Spec, batchErr error, exceededLimit string) error {
	feature, line := flow.FindUnsupportedFault(spec)
	unsupported := spec.UnsupportedBy(scenario.BatchModel)
	switch {
	case feature != "" && len(unsupported) > 0:
		p := unsupported[0]
		flowOnlyFeature, _, _ := strings.Cut(strings.TrimPrefix(p.Message, "not yet supported by the batch plane: "), "; ")
		p.Message = fmt.Sprintf("%s can be simulated as a day only, and %s (line %d) only batch by batch; leave one of them out", flowOnlyFeature, feature, line)
		return p
	case batchErr != nil:
		return batchErr
	case feature == "": // Take the unsupported feature and its line from the problem that the parser reported.
		p := spec.UnsupportedBy(scenario.FlowModel)[0]
		feature, _, _ = strings.Cut(strings.TrimPrefix(p.Message, "not yet supported: a day with "), "; ")
		line = p.Line
	}
	return scenario.Problem{File: spec.Source, Line: line, Column: 1, Message: fmt.Sprintf(
		"%s can only be simulated batch by batch, which takes long for %s; leave it out, simulate a shorter time or lower rates, or force it with --plane batch", feature, exceededLimit)}
}

// describeExceededBatchModelLimit returns the partition or event count, as text, that is too large
// for the batch model to be chosen automatically. It returns "" if spec is small enough.
func describeExceededBatchModelLimit(spec *scenario.Spec) string {
	if partitions := countPartitions(spec); partitions > maxPartitionsForBatchModel {
		return fmt.Sprintf("%d partitions", partitions)
	}
	if events := batch.EstimateEvents(spec); events > maxEventsForBatchModel {
		return fmt.Sprintf("about %.0f million events a run", events/1e6)
	}
	return ""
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
