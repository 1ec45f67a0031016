package measure

import (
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
	"github.com/kafkasim/kafkasim/harness/saved"
	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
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
	Log           io.Writer      // destination of warnings; may be nil
	OnProgress    func(Progress) // may be nil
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
	// LaterScenarios will be measured afterwards. No cluster starts unless the engine can run them too.
	LaterScenarios []*scenario.Spec

	specIncludesWarmup bool // true if the scenario warms up the brokers itself, so the harness skips its warm-up

	finalStepTime time.Duration // estimated time of the work after the last repetition
	limitations   cluster.Limitations
}

// An UnsupportedError reports that a valid scenario uses features that the harness cannot run on
// real Kafka.
type UnsupportedError struct{ Reasons []string }

// Error lists the reasons why the scenario cannot be measured.
func (r *UnsupportedError) Error() string {
	separator := " "
	if len(r.Reasons) > 1 {
		separator = "\n  "
	}
	return "this scenario cannot be measured:" + separator + strings.Join(r.Reasons, separator)
}

// A reasonList collects the reasons why a scenario cannot be measured.
type reasonList []string

func (l *reasonList) addf(format string, args ...any) { *l = append(*l, fmt.Sprintf(format, args...)) }

// Check returns an UnsupportedError if the scenario cannot be measured.
func Check(spec *scenario.Spec) error {
	reasons := slices.Concat(unsupportedClientReasons(spec), fault.UnsupportedFaultReasons(spec),
		unsupportedRegionReasons(spec))
	for i := range spec.Groups {
		g := &spec.Groups[i]
		if g.IsShareGroup() {
			if reason := unsupportedShareReason(g); reason != "" {
				reasons = append(reasons, "group "+g.Name+" is a share group, which "+reason)
			}
		} else if g.Processing.Failing != nil {
			reasons.addf("group %s has processing failures; remove processing.failures", g.Name)
		}
		if spec.Groups[i].Nodes != nil {
			reasons.addf("the consumers of group %s run as local processes, not on nodes; remove nodes", g.Name)
		}
	}
	reasons = slices.Concat(reasons, unsupportedLibraryReasons(spec), unsupportedRateReasons(spec),
		unsupportedCompactionReasons(spec), unsupportedBufferReasons(spec), unsupportedWindowReasons(spec),
		unsupportedServiceReasons(spec))
	// Features that the batch model does not support cannot be measured either.
	for _, p := range spec.UnsupportedBy(scenario.BatchModel) {
		reasons = append(reasons, p.Message)
	}
	if len(reasons) > 0 {
		return &UnsupportedError{reasons}
	}
	return nil
}

// Measure runs the repetitions of spec one after another, reusing its clusters. If ctx is canceled, it
// returns the results so far, marked as partial, together with ctx's error.
func Measure(ctx context.Context, spec *scenario.Spec, o Options) (*result.Set, error) {
	return measureWithFinalStep(ctx, spec, o, func(context.Context, *measurement) error { return nil })
}

// measureWithFinalStep implements Measure. After all repetitions have finished, it calls afterRuns
// while the cluster is still running.
func measureWithFinalStep(
	ctx context.Context,
	spec *scenario.Spec,
	o Options,
	afterRuns func(context.Context, *measurement) error,
) (*result.Set, error) {
	if err := o.check(spec); err != nil {
		return nil, err
	}
	if o.Log == nil {
		o.Log = io.Discard
	}
	if o.OnProgress == nil {
		o.OnProgress = func(Progress) {}
	}
	o.OnProgress(Progress{Step: "waiting for other measurements on this machine"})
	release, err := cluster.AcquireMachineLock(ctx)
	if err != nil {
		return nil, err
	}
	defer release()
	if err := o.checkEngine(ctx, spec); err != nil {
		return nil, err
	}
	header := result.Header{
		Version:    o.Version,
		Origin:     result.Measured,
		Plane:      modelname.RealKafka,
		Scenario:   spec.Name,
		SpecSHA256: spec.SHA256,
		Seed:       o.Seed,
		Grid:       o.Grid,
		About:      saved.NewAbout(spec),
		Paths:      guarantee.ForPaths(spec),
	}
	builder := result.NewBuilder(header)
	builder.AddScenarioWarnings(spec)
	for i := range spec.Warnings {
		o.logWarning(spec, spec.Warnings[i].Message)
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
		err = afterRuns(ctx, m)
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
	return checkImage(spec, &o.Image)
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
		_, _ = fmt.Fprintf(m.options.Log, "%s: %s; repeating it\n", m.spec.Name, replication.TypedWarnings[at].Text)
		if m.options.OnDisturbance != nil {
			if err := m.options.OnDisturbance(replication.TypedWarnings[at]); err != nil {
				return replication, err
			}
		}
	}
}

// runRepetition runs repetition i, within its deadline.
func (m *measurement) runRepetition(ctx context.Context, i int) (replication result.Replication, err error) {
	r := m.newRepetition(i)
	err = r.runWithDeadline(ctx, func(ctx context.Context) (err error) {
		if err := m.prepareCluster(ctx, r); err != nil {
			return err
		}
		replication, err = r.run(ctx, m.cluster)
		m.cluster.readings.Merge(r.readings)
		return err
	})
	return replication, err
}

func (m *measurement) newRepetition(i int) *repetition {
	o := m.options
	next := &repetition{spec: m.spec, options: o, index: i + 1, areBrokersWarm: !mayRestartNodes(m.spec)}
	return &repetition{
		spec:           m.spec,
		options:        o,
		index:          i,
		title:          fmt.Sprintf("run %d of %d", i+1, o.Repetitions),
		laterTime:      time.Duration(o.Repetitions-next.index)*next.timeFrom(preparingCluster) + o.finalStepTime,
		areBrokersWarm: m.cluster != nil && next.areBrokersWarm,
	}
}

// prepareCluster reuses the previous cluster if that cluster can be reset, and otherwise starts a new one.
func (m *measurement) prepareCluster(ctx context.Context, r *repetition) (err error) {
	r.beginStage(preparingCluster)
	if m.cluster != nil {
		if err = m.cluster.reset(ctx); err == nil {
			return nil
		}
		m.options.logWarning(m.spec, "cannot reset the cluster, so a new one is started: "+err.Error())
		if err := m.closeCluster(); err != nil {
			return err
		}
	}
	r.areBrokersWarm = false
	m.cluster, err = openCluster(ctx, m.spec, m.options)
	return err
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
