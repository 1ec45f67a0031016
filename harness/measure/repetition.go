package measure

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/kafkasim/kafkasim/harness/fault"
	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/ledger"
	"github.com/kafkasim/kafkasim/harness/load"
	"github.com/kafkasim/kafkasim/harness/metadatalog"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/bug"
	"github.com/kafkasim/kafkasim/sim/rng"
)

const (
	// clientLeadTime is how long before the load the clients start, so that groups form and
	// connections open without load. Consumers start up to 5 s apart (load.awaitPhase), and Kafka
	// waits for members until 9 s after the first one joins (group.initial.rebalance.delay.ms,
	// extended in steps).
	clientLeadTime = 12 * time.Second
	// javaExtraLeadTime is added to the lead time for Java clients, which take several seconds to
	// start on a busy machine.
	javaExtraLeadTime = 6 * time.Second
	// heartbeatPhaseJitter is the maximum random delay added to the lead time. Broker heartbeats
	// and periodic checks keep their phase, and without jitter a fault would always hit them at the
	// same phase (kafka.md J.13).
	heartbeatPhaseJitter = 2 * time.Second
	// leadTimeWithWarmup replaces clientLeadTime for scenarios that include their own warm-up.
	// Groups can finish forming during that warm-up, and there are no faults whose phase could
	// matter.
	leadTimeWithWarmup = 5 * time.Second
	// pollInterval is how often the harness checks a condition that it is waiting for, such as the
	// end of the drain.
	pollInterval = 250 * time.Millisecond
	// propagationDelay is the time allowed for the last high watermarks and offset commits to
	// propagate.
	propagationDelay = time.Second
	// recoveryTimeout is how long to wait for all replicas to be in sync before the logs are read
	// back.
	recoveryTimeout = 90 * time.Second
)

// A repetition is one run of a scenario on real Kafka.
type repetition struct {
	spec      *scenario.Spec
	options   *Options
	index     int
	startTime time.Time
	logStage  func(what string)

	testbed          *testbed
	watcher          *watcher
	progress         *progressTracker
	observed         ledger.Observations
	tempDir          string
	warnings         []string
	readings         HostMeasurements
	scalingDecisions []result.Decision
	operatorLog      []operator.Entry
}

// seed returns the repetition's random seed. The seed also depends on the scenario name, so that
// different scenarios do not share random numbers in the same repetition.
func (r *repetition) seed() uint64 {
	stream := rng.New(rng.DeriveSeed(r.options.Seed, uint64(r.index)), "measure", r.spec.Name)
	return stream.Uint64()
}

// leadTime returns how long before the load this repetition's clients start.
func (r *repetition) leadTime() time.Duration {
	until := leadTimeWithWarmup
	if !r.options.specIncludesWarmup {
		phase := rng.New(r.seed(), "measure", "phase")
		until = clientLeadTime + phase.UniformDuration(0, r.maxLeadTimeJitter())
	}
	if r.spec.UsesClient(scenario.Java) {
		until += javaExtraLeadTime
	}
	return until
}

// maxLeadTimeJitter returns the maximum random delay added to clientLeadTime. Brokers check for
// lagging followers every replica.lag.time.max.ms / 2, and repetitions follow each other about a
// minute apart. If a fault makes followers lag for longer than the check interval, the jitter
// covers that whole interval, so that the fault can start at any phase of the check.
func (r *repetition) maxLeadTimeJitter() time.Duration {
	checkInterval := r.spec.Clusters[0].Config.ReplicaLagTimeMax / 2
	for i := range r.spec.Faults {
		switch r.spec.Faults[i].Kind { //nolint:exhaustive // the others end a follower or leave it alone
		case scenario.NetworkPartition, scenario.NetworkLoss, scenario.NetworkDelay, scenario.BrokerPause:
			if r.spec.Faults[i].Duration > checkInterval {
				return checkInterval
			}
		default:
		}
	}
	return heartbeatPhaseJitter
}

// run runs the repetition on a new or reset cluster and stops the clients afterwards.
func (r *repetition) run(ctx context.Context, l *liveCluster) (replication result.Replication, err error) {
	if r.tempDir, err = os.MkdirTemp(tempRootDir(), fmt.Sprintf("%s%d-", tempDirPrefix, os.Getpid())); err != nil {
		return replication, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(r.tempDir)) }()
	l.repetitionNumber = r.index + 1
	r.testbed = &testbed{admin: l.admin, cluster: l.cluster}
	if err := r.prepare(ctx); err != nil {
		return replication, err
	}
	defer func() { _ = r.testbed.stopClients() }() // clients are still running only after an error
	if err := r.runLoad(ctx); err != nil {
		return replication, err
	}
	r.logStage("accounting for every record")
	replication, err = ledger.Analyze(&r.observed)
	replication.Warnings = append(replication.Warnings, r.warnings...)
	replication.Decisions, replication.Operator = r.scalingDecisions, r.operatorLog
	if saveErr := r.saveRawData(); saveErr != nil {
		err = errors.Join(err, saveErr)
	}
	return replication, err
}

// tempRootDir returns a memory-backed directory if one exists, and otherwise the default temporary
// directory. Clients must not block on a disk that other processes are syncing when they write
// their journals.
func tempRootDir() string {
	const shared = "/dev/shm"
	if info, err := os.Stat(shared); err == nil && info.IsDir() {
		return shared
	}
	return os.TempDir()
}

// tempDirPrefix starts the name of a repetition's temporary directory. The process ID follows it.
const tempDirPrefix = "kafkasim-measure-"

// removeStaleTempDirs removes the temporary directories of processes that no longer exist.
func removeStaleTempDirs(log io.Writer) {
	dirs, _ := filepath.Glob(filepath.Join(tempRootDir(), tempDirPrefix+"*-*")) // Glob fails only on a malformed pattern
	for _, folder := range dirs {
		id, _, _ := strings.Cut(strings.TrimPrefix(filepath.Base(folder), tempDirPrefix), "-")
		pid, err := strconv.Atoi(id)
		if err != nil || !errors.Is(syscall.Kill(pid, 0), syscall.ESRCH) {
			continue
		}
		if err := os.RemoveAll(folder); err == nil {
			_, _ = fmt.Fprintf(log, "removed %s, which a run that was killed had left\n", folder)
		}
	}
}

// userlandProxyWarning is added to the result if the container engine publishes ports through a
// userland proxy.
const userlandProxyWarning = "the container engine publishes ports through a proxy that accepts connections for a dead broker too, so clients look elsewhere " +
	`later than they would; set "userland-proxy": false in its daemon.json and start it again`

// prepare warms up the cluster, creates the topics and starts the clients.
func (r *repetition) prepare(ctx context.Context) error {
	if r.testbed.cluster.IsProxied() {
		r.warnings = append(r.warnings, userlandProxyWarning)
	}
	if err := r.testbed.waitForCoordinators(ctx); err != nil {
		return err
	}
	if !r.options.specIncludesWarmup {
		if err := r.runWarmUp(ctx); err != nil {
			return err
		}
	}
	if err := r.testbed.setQuotas(ctx); err != nil {
		return err
	}
	if err := r.testbed.createTopics(ctx); err != nil {
		return err
	}
	if err := r.testbed.restorePreferredLeaders(ctx); err != nil {
		return err
	}
	zero := time.Now().Add(r.leadTime())
	r.observed = ledger.Observations{Spec: r.spec, Index: r.index, Zero: zero, LoadEnd: zero.Add(r.spec.Duration), Grid: r.options.Grid}
	for p := range r.spec.Producers {
		r.observed.ScheduledTimes = append(r.observed.ScheduledTimes, load.ScheduledTimes(r.spec, p, r.seed()))
	}
	r.logStage("starting the clients")
	return r.testbed.startClients(ctx, r, zero, r.tempDir)
}

// runWarmUp warms up the cluster and records a warning if latencies do not stabilize.
func (r *repetition) runWarmUp(ctx context.Context) error {
	r.logStage("warming up")
	w, err := r.testbed.warmUp(ctx, r.testbed.cluster.BootstrapServers())
	if err != nil {
		return fmt.Errorf("warm up: %w", err)
	}
	r.logStage(fmt.Sprintf("warm after %.0f s, p95 by second %v", w.Duration.Seconds(), w.P95))
	if !w.Stable {
		reason := fmt.Sprintf("latencies had not settled after a warm-up of %.0f s", w.Duration.Seconds())
		r.warnings = append(r.warnings, result.DisturbedWarning(r.index+1, reason))
	}
	return nil
}

// runLoad runs the scenario's load and faults from time 0 through the drain, then collects the
// observations.
func (r *repetition) runLoad(ctx context.Context) error {
	w, err := startWatcher(ctx, r.spec, r.testbed.cluster, r.observed.Zero)
	if err != nil {
		return err
	}
	r.watcher, r.progress = w, newProgressTracker()
	pick := rng.New(r.seed(), "measure", "random target")
	faults := fault.New(r.spec, r.testbed, r.observed.Zero, pick.IntN, r.options.Log)
	faultCtx, stopFaults := context.WithCancel(ctx)
	faultDone := make(chan error, 1)
	go func() { faultDone <- bug.Catch(func() error { return faults.Run(faultCtx) }) }()
	waitForScalers := r.startScalers(faultCtx)
	r.logStage("load")
	waited := fault.SleepUntil(ctx, r.observed.LoadEnd)
	if waited {
		r.logStage("draining")
		waited, err = r.waitForDrain(ctx)
	}
	r.observed.End = time.Now()
	if waited && err == nil && r.options.specIncludesWarmup {
		err = r.recordIdleCPU(ctx)
	}
	stopFaults()
	faultErr := <-faultDone
	var scalerErr error
	r.scalingDecisions, scalerErr = waitForScalers()
	w.shutdown()
	if err = errors.Join(err, faultErr, scalerErr); err != nil || !waited {
		return errors.Join(err, ctx.Err())
	}
	for _, f := range faults.Outcomes() {
		r.observed.Faults = append(r.observed.Faults, ledger.AppliedFault{Index: f.FaultIndex, At: f.At, HealedAt: f.HealedAt, Brokers: f.Brokers, StopRequestTimes: f.StopRequestedAt, SkipReason: f.SkipReason})
		if f.SkipReason != "" {
			r.warnings = append(r.warnings, fmt.Sprintf("fault %d (line %d) was skipped: %s", f.FaultIndex+1, r.spec.Faults[f.FaultIndex].Line, f.SkipReason))
		}
	}
	r.observed.Operations, r.operatorLog = r.operations(faults.Tasks()), faults.OperatorLog()
	r.observed.Watermarks, r.observed.Usage, r.observed.Clocks = w.watermarks, w.usage, w.clocks
	return r.collect(ctx, faults)
}

// minRequestsForCPUCost is the number of requests needed for a meaningful estimate of CPU time per
// request.
const minRequestsForCPUCost = 500

// cpuPerRequest returns a client process's CPU time per request as a one-element slice, or nil if
// its journal has no usable usage entry.
func cpuPerRequest(file *journal.File) []time.Duration {
	for i := range file.Entries {
		if e := &file.Entries[i]; e.Kind == journal.ResourceUsage && e.Offset > 0 && e.Count >= minRequestsForCPUCost {
			return []time.Duration{time.Duration(e.Offset / int64(e.Count))}
		}
	}
	return nil
}

// collect reads the client journals, the partition logs and the metadata log after a run.
func (r *repetition) collect(ctx context.Context, faults *fault.Executor) error {
	r.logStage("reading back")
	if err := r.testbed.stopClients(); err != nil {
		r.warnings = append(r.warnings, result.DisturbedWarning(r.index+1, err.Error()))
	}
	for _, c := range r.testbed.clients {
		for _, path := range c.journals() {
			file, err := journal.Read(path)
			if err != nil {
				return err
			}
			r.observed.Journals = append(r.observed.Journals, file)
			r.recordUnplannedArrivals(&file)
			r.readings.ClientCPU = append(r.readings.ClientCPU, cpuPerRequest(&file)...)
		}
	}
	if err := errors.Join(faults.RestoreCluster(ctx), r.recordGCStats(ctx)); err != nil {
		return err
	}
	if err := r.testbed.waitForFullISR(ctx, recoveryTimeout); err != nil {
		r.warnings = append(r.warnings, "the logs were read before the cluster was whole again: "+err.Error())
	}
	fault.SleepUntil(ctx, time.Now().Add(propagationDelay))
	back, err := r.testbed.readBack(ctx, r.testbed.cluster.BootstrapServers())
	if err != nil {
		return err
	}
	r.observed.Logs, r.observed.Markers, r.observed.LogStart, r.observed.LogEnd, r.observed.Committed = back.logs, back.markers, back.start, back.end, back.committed
	r.observed.MetadataHistory, err = r.readMetadataLog(ctx)
	return err
}

// recordUnplannedArrivals copies arrival times from a journal for producers without a precomputed
// schedule, which send after the previous record completes or when a service is called.
func (r *repetition) recordUnplannedArrivals(file *journal.File) {
	if file.Header.Role == journal.RoleConsumer {
		return
	}
	for i := range file.Entries {
		if e := &file.Entries[i]; e.Kind == journal.Sent && !r.spec.Producers[e.ID.Producer].Arrivals.IsOpenLoop() {
			at := &r.observed.ScheduledTimes[e.ID.Producer][e.ID.Instance]
			*at = append(*at, time.Duration(e.ScheduledAt-r.observed.Zero.UnixNano()))
		}
	}
}

// readMetadataLog reads the metadata log of every controller and returns the longest one.
func (r *repetition) readMetadataLog(ctx context.Context) (longest metadatalog.History, err error) {
	for _, id := range r.testbed.Controllers() {
		n, err := r.testbed.node(id)
		if err != nil {
			return longest, err
		}
		raw, err := n.MetadataLog(ctx)
		if err != nil {
			return longest, err
		}
		if r.options.RawDataDir != "" {
			r.saveRawFile(fmt.Sprintf("metadata-%d.log", id), raw)
		}
		h, err := metadatalog.Decode(raw)
		if err != nil {
			return longest, fmt.Errorf("read the metadata log of node %d: %w", id, err)
		}
		if len(h.Changes) > len(longest.Changes) {
			longest = h
		}
	}
	return longest, nil
}

// waitForDrain waits until every record has reached its final state or the drain period is over. It
// returns false if ctx is canceled first.
func (r *repetition) waitForDrain(ctx context.Context) (bool, error) {
	until := r.observed.LoadEnd.Add(r.spec.Drain)
	for time.Now().Before(until) {
		if done, err := r.isDrained(ctx); done || err != nil {
			return err == nil, err
		}
		if !fault.SleepUntil(ctx, time.Now().Add(pollInterval)) {
			return false, nil
		}
	}
	return ctx.Err() == nil, nil
}

// saveRawData copies the node logs and client journals to Options.RawDataDir, if that is set.
func (r *repetition) saveRawData() error {
	if r.options.RawDataDir == "" {
		return nil
	}
	for _, n := range r.testbed.cluster.Nodes() {
		if text, err := n.Logs(context.Background()); err == nil {
			r.saveRawFile(fmt.Sprintf("node-%d.log", n.ID()), text)
		}
	}
	return r.saveJournals()
}

// saveJournals copies the client journals to the raw data directory, replacing any from an earlier
// run.
func (r *repetition) saveJournals() error {
	target := filepath.Join(r.rawDataDir(), "journals")
	return errors.Join(os.RemoveAll(filepath.Join(r.tempDir, socketDir)), os.RemoveAll(target), os.MkdirAll(target, 0o755), os.CopyFS(target, os.DirFS(r.tempDir)))
}

func (r *repetition) rawDataDir() string {
	return filepath.Join(r.options.RawDataDir, r.spec.Name, fmt.Sprintf("repetition-%d", r.index+1))
}

// saveRawFile writes one file to the raw data directory. A failure is logged and does not end the
// run.
func (r *repetition) saveRawFile(name string, content []byte) {
	err := os.MkdirAll(r.rawDataDir(), 0o755)
	if err == nil {
		err = os.WriteFile(filepath.Join(r.rawDataDir(), name), content, 0o644)
	}
	if err != nil {
		_, _ = fmt.Fprintf(r.options.Log, "cannot keep %s: %v\n", name, err)
	}
}
