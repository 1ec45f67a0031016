package measure

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/harness/cluster"
	"github.com/kafkasim/kafkasim/harness/image"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const (
	probeTimeout = 2 * time.Minute
	// minEngineMemoryGiB is enough for three brokers, a controller and a few clients.
	minEngineMemoryGiB = 3
)

// ContainerLibraries returns the scenario's client libraries that run in containers.
func ContainerLibraries(spec *scenario.Spec) (used []scenario.Client) {
	for _, library := range kafkaconfig.ClientLibraries {
		if library != scenario.FranzGo && spec.UsesClient(library) {
			used = append(used, library)
		}
	}
	return used
}

// checkImage returns an error if the scenario needs a plugin or an application that the image lacks.
func checkImage(spec *scenario.Spec, found *image.Image) error {
	version := spec.Clusters[0].Version
	isBefore42 := version.IsKafka3() || version == scenario.V40 || version == scenario.V41
	switch {
	case spec.HasTieredStorage() && !found.HasObjectStore:
		return fmt.Errorf("the image %s has no plugin for tiered storage; use kafkasim's own image, without --image",
			found.Name)
	case isBefore42 && (spec.HasWindows() || len(shareGroups(spec)) > 0):
		return fmt.Errorf(`windows and share groups cannot be measured on Kafka %s; set kafka: "4.2" or later`, version)
	}
	return nil
}

// checkEngine records the limitations of the container engine. It returns an error if they rule out
// spec or one of the later scenarios, and logs those that only make the measurement less exact.
func (o *Options) checkEngine(ctx context.Context, spec *scenario.Spec) error {
	if o.Cluster != nil {
		return nil
	}
	o.OnProgress(Progress{Step: "checking the container engine"})
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	dir, err := makeTempDir()
	if err != nil {
		return err
	}
	o.limitations, err = cluster.Probe(ctx, spec, o.clusterOptions(spec), dir)
	if err := errors.Join(err, os.RemoveAll(dir), o.limitations.SharedClock); err != nil {
		return err
	}
	for _, s := range append([]*scenario.Spec{spec}, o.LaterScenarios...) {
		if err := errors.Join(checkLimitations(s, &o.limitations), checkImage(s, &o.Image)); err != nil {
			return fmt.Errorf("%s cannot run on this machine: %w", s.Name, err)
		}
	}
	if o.Engine.MemoryBytes < minEngineMemoryGiB<<30 {
		o.logWarning(spec, fmt.Sprintf("brokers may run out of memory; give the container engine at least %d GiB",
			minEngineMemoryGiB))
	}
	isLoss := func(f scenario.Fault) bool { return f.Kind == scenario.NetworkLoss }
	if o.limitations.PacketQueue != nil && slices.ContainsFunc(spec.Faults, isLoss) {
		o.logWarning(spec, "network_loss drops up to 64 KiB at a time; "+
			"dropping single packets needs root on the engine's Linux host")
	}
	return nil
}

// checkLimitations returns an error for each feature that the scenario needs and the engine lacks.
func checkLimitations(spec *scenario.Spec, limitations *cluster.Limitations) error {
	var problems []error
	report := func(cause error, problem string) {
		if cause != nil {
			problems = append(problems, fmt.Errorf("%s: %w", problem, cause))
		}
	}
	if len(ContainerLibraries(spec)) > 0 {
		report(limitations.SharedFiles, "containers cannot write to "+tempRootDir()+
			"; share that directory with the engine, or write client: franz-go")
	}
	if len(spec.Links) > 0 {
		report(limitations.PacketQueue, "links")
	}
	for i := range spec.Faults {
		f := &spec.Faults[i]
		name := fmt.Sprintf("%s, %s", spec.FaultLabel(i), f.Kind)
		switch f.Kind { //nolint:exhaustive // other faults work on every engine
		case scenario.NetworkPartition, scenario.NetworkLoss, scenario.MachineLoss, scenario.RackLoss:
			report(limitations.PacketFilter, name)
		case scenario.NetworkDelay:
			report(limitations.PacketQueue, name)
		case scenario.SlowCPU:
			report(limitations.CPUQuota, name)
		default:
		}
	}
	return errors.Join(problems...)
}

// clusterOptions returns the options for the scenario's clusters, without the features that the engine lacks.
func (o *Options) clusterOptions(spec *scenario.Spec) cluster.Options {
	return cluster.Options{
		ContainerEngine:  o.Engine,
		Image:            o.Image,
		ProgressLog:      o.Log,
		CountCrossZone:   o.limitations.TrafficCounters == nil && canCountCrossZone(spec),
		AvoidPacketQueue: o.limitations.PacketQueue != nil,
	}
}

func (o *Options) logWarning(spec *scenario.Spec, message string) {
	_, _ = fmt.Fprintf(o.Log, "%s: warning: %s\n", spec.Name, message)
}
