package measure

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/harness/cluster"
	"github.com/kafkasim/kafkasim/harness/engine"
	"github.com/kafkasim/kafkasim/harness/fault"
	"github.com/kafkasim/kafkasim/harness/image"
	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// Options holds the settings of a measurement that are not part of the scenario.
type Options struct {
	Engine        *engine.Engine
	Image         image.Image
	Repetitions   int      // number of times to run the scenario; at least 1
	MaxRetries    int      // total number of reruns allowed for repetitions with outside interference
	Seed          uint64   // random seed for arrival times, record keys and processing times
	ClientCommand []string // command that runs a client process; the path of its plan file is appended
	Version       string   // kafkasim version to record in the result
	RawDataDir    string   // directory in which to save raw observations; "" saves nothing
	Grid          result.Grid
	Log           io.Writer // destination of progress messages; may be nil
	// Cluster is a running cluster to use and leave running. The scenario's topics are recreated in
	// it. If Cluster is nil, a new cluster is started. It must be nil if the scenario has several.
	Cluster *cluster.Cluster

	// FirstRepetition is the number of repetitions to skip, because an earlier call has measured them.
	FirstRepetition int
	// OnRepetition receives each finished repetition, and OnDisturbance the warning of each one that is discarded
	// and rerun. Both may be nil. An error ends the measurement.
	OnRepetition  func(result.Header, result.Replication) error
	OnDisturbance func(diag.Warning) error

	// JavaCalibrationSpec, if not nil, is a second scenario that RunHealthyCluster runs on the same
	// cluster to measure the CPU time per request of Java clients.
	JavaCalibrationSpec *scenario.Spec

	specIncludesWarmup bool // true if the scenario warms up the brokers itself, so the harness skips its warm-up
}

// An UnsupportedError reports that a valid scenario uses features that the harness cannot run on
// real Kafka.
type UnsupportedError struct{ Reasons []string }

// Error lists the reasons why the scenario cannot be measured.
func (r *UnsupportedError) Error() string {
	return "this scenario cannot be measured: " + strings.Join(r.Reasons, "; ")
}

// Check returns an UnsupportedError if the scenario cannot be measured.
func Check(spec *scenario.Spec) error {
	reasons := unsupportedClientReasons(spec)
	reasons = append(reasons, fault.UnsupportedFaultReasons(spec)...)
	reasons = append(reasons, unsupportedRegionReasons(spec)...)
	for i := range spec.Groups {
		if g := &spec.Groups[i]; g.IsShareGroup() {
			if reason := unsupportedShareReason(g); reason != "" {
				reasons = append(reasons, "group "+g.Name+" is a share group, which "+reason)
			}
		} else if g.Processing.Failing != nil {
			reasons = append(reasons,
				"group "+spec.Groups[i].Name+" has processing failures; remove processing.failures")
		}
		if spec.Groups[i].Nodes != nil {
			reasons = append(reasons,
				"the consumers of group "+spec.Groups[i].Name+" run as local processes, not on nodes; remove nodes")
		}
	}
	reasons = append(reasons, unsupportedLibraryReasons(spec)...)
	reasons = append(reasons, unsupportedCompactionReasons(spec)...)
	reasons = append(reasons, unsupportedBufferReasons(spec)...)
	reasons = append(reasons, unsupportedWindowReasons(spec)...)
	reasons = append(reasons, unsupportedServiceReasons(spec)...)
	// Features that the batch model does not support cannot be measured either.
	for _, p := range spec.UnsupportedBy(scenario.BatchModel) {
		reasons = append(reasons, p.Message)
	}
	if len(reasons) > 0 {
		return &UnsupportedError{reasons}
	}
	return nil
}

// checkClientImage returns an error if the scenario needs a client or plugin that the image lacks,
// for example because an earlier version built it.
func checkClientImage(spec *scenario.Spec, found *image.Image) error {
	missing := missingLibrary(spec, found)
	switch hasJava := found.JavaClientImage != ""; {
	case spec.HasTieredStorage() && !found.HasObjectStore:
		return fmt.Errorf("the image %s has no plugin for tiered storage; "+
			"run the brokers from the image that `make kafka-image` builds", found.Name)
	case missing != "":
	case hasJava && spec.HasWindows() && !found.HasStreams:
		missing = "Kafka Streams, which groups with windows need"
	case hasJava && len(shareGroups(spec)) > 0 && !found.HasShareConsumer:
		missing = "share consumer"
	case hasJava && len(mirrorGroups(spec)) > 0 && !found.HasMirrorMaker:
		missing = "MirrorMaker 2"
	default:
		return nil
	}
	return fmt.Errorf("the image %s has no %s; build a current one with `make kafka-image`",
		cmp.Or(found.JavaClientImage, found.Name), missing)
}

// Measure runs the repetitions of spec one after another, reusing its clusters. If ctx is canceled, it
// returns the results so far, marked as partial, together with ctx's error.
func Measure(ctx context.Context, spec *scenario.Spec, o Options) (*result.Set, error) {
	return measureWithFinalStep(ctx, spec, o, func(context.Context, *liveCluster) error { return nil })
}

// measureWithFinalStep implements Measure. After all repetitions have finished, it calls afterRuns
// while the cluster is still running.
func measureWithFinalStep(
	ctx context.Context,
	spec *scenario.Spec,
	o Options,
	afterRuns func(context.Context, *liveCluster) error,
) (*result.Set, error) {
	if err := o.check(spec); err != nil {
		return nil, err
	}
	if o.Log == nil {
		o.Log = io.Discard
	}
	release, err := cluster.AcquireMachineLock(ctx)
	if err != nil {
		return nil, err
	}
	defer release()
	header := result.Header{
		Version:    o.Version,
		Origin:     result.Measured,
		Plane:      modelname.RealKafka,
		Scenario:   spec.Name,
		SpecSHA256: spec.SHA256,
		Seed:       o.Seed,
		Grid:       o.Grid,
		About:      result.NewAbout(spec),
		Paths:      guarantee.ForPaths(spec),
	}
	builder := result.NewBuilder(header)
	builder.AddScenarioWarnings(spec)
	for i := range spec.Warnings {
		_, _ = fmt.Fprintf(o.Log, "%s: warning: %s\n", spec.Name, spec.Warnings[i].Message)
	}
	m := &measurement{spec: spec, options: &o, retriesLeft: o.MaxRetries}
	for i := o.FirstRepetition; i < o.Repetitions; i++ {
		replication, runError := m.runWithRetries(ctx, i)
		if runError == nil {
			runError = builder.Add(replication)
		}
		if runError == nil && o.OnRepetition != nil {
			runError = o.OnRepetition(header, replication)
		}
		if runError != nil {
			err = fmt.Errorf("repetition %d of %s: %w", i+1, spec.Name, runError)
			break
		}
	}
	if err == nil && m.cluster != nil {
		err = afterRuns(ctx, m.cluster)
	}
	err = errors.Join(err, m.closeCluster())
	set := builder.Build()
	set.Partial = o.FirstRepetition+set.Replications < o.Repetitions
	if ctx.Err() != nil {
		err = ctx.Err()
	}
	return set, err
}

// check returns an error if spec cannot be measured with these options.
func (o *Options) check(spec *scenario.Spec) error {
	if err := Check(spec); err != nil {
		return err
	}
	if o.Repetitions < 1 {
		return errors.New("at least 1 repetition is needed")
	}
	if o.Cluster != nil && len(spec.Clusters) > 1 {
		return fmt.Errorf("the scenario has %d clusters, so it cannot use the one in Options.Cluster; set that to nil",
			len(spec.Clusters))
	}
	return checkClientImage(spec, &o.Image)
}

// A measurement runs all repetitions of one scenario.
type measurement struct {
	spec        *scenario.Spec
	options     *Options
	cluster     *liveCluster // cluster shared by the repetitions; nil until one has been started
	retriesLeft int          // number of reruns left for repetitions with outside interference
}

// runWithRetries runs repetition i. It reruns the repetition while outside interference disturbs
// the result and retries remain.
func (m *measurement) runWithRetries(ctx context.Context, i int) (result.Replication, error) {
	for {
		replication, err := m.runRepetition(ctx, i)
		if err != nil || m.retriesLeft == 0 {
			return replication, err
		}
		at := diag.Index(replication.TypedWarnings, diag.MeasurementDisturbed)
		if at < 0 {
			return replication, nil
		}
		m.retriesLeft--
		_, _ = fmt.Fprintf(m.options.Log, "%s: %s; repeating it\n", m.spec.Name, replication.Warnings[at])
		if m.options.OnDisturbance != nil {
			if err := m.options.OnDisturbance(replication.TypedWarnings[at]); err != nil {
				return replication, err
			}
		}
	}
}

// runRepetition runs repetition i. It reuses the previous cluster if that cluster can be reset, and
// otherwise starts a new one.
func (m *measurement) runRepetition(ctx context.Context, i int) (result.Replication, error) {
	r := &repetition{spec: m.spec, options: m.options, index: i, startTime: time.Now()}
	r.logProgress = func(what string) {
		_, _ = fmt.Fprintf(m.options.Log, "%s: repetition %d of %d, %.0f s: %s\n",
			m.spec.Name, i+1, m.options.Repetitions, time.Since(r.startTime).Seconds(), what)
	}
	if m.cluster != nil {
		if err := m.cluster.reset(ctx); err != nil {
			r.logProgress("cannot reset the cluster, so a new one is started: " + err.Error())
			if err := m.closeCluster(); err != nil {
				return result.Replication{}, err
			}
		}
	}
	r.areBrokersWarm = m.cluster != nil && !mayRestartNodes(m.spec)
	if m.cluster == nil {
		r.logProgress("starting the cluster")
		l, err := openCluster(ctx, m.spec, m.options)
		if err != nil {
			return result.Replication{}, err
		}
		m.cluster = l
	}
	replication, err := r.run(ctx, m.cluster)
	m.cluster.hostMeasurements.add(&r.hostMeasurements)
	return replication, err
}

// mayRestartNodes reports whether a run can leave a broker or controller with a new, cold JVM.
func mayRestartNodes(spec *scenario.Spec) bool {
	return spec.Clusters[0].Operator != nil || slices.ContainsFunc(spec.Faults, func(f scenario.Fault) bool {
		scope := f.Kind.Traits().Scope
		return scope == scenario.AffectsBrokers || scope == scenario.AffectsControllers
	})
}

// closeCluster releases the current cluster, if there is one.
func (m *measurement) closeCluster() error {
	if m.cluster == nil {
		return nil
	}
	l := m.cluster
	m.cluster = nil
	return l.release()
}
