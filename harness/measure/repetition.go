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
	// prologue is how long before the load the clients start: groups form and connections
	// are set up without load. Members start up to 5 s apart (load.awaitPhase), and Kafka
	// lets them join until 9 s after the first (group.initial.rebalance.delay.ms, in steps).
	prologue = 12 * time.Second
	// javaPrologue is how much longer it is with Java clients, which a busy machine takes some
	// seconds to start.
	javaPrologue = 6 * time.Second
	// beatPhase is how much longer that may take, by chance: brokers' heartbeats and
	// checks keep their phase, and no fault shall meet them always at the same one
	// (kafka.md J.13).
	beatPhase = 2 * time.Second
	// warmingPrologue is the prologue where the load begins with a warm-up of its own, in which a
	// group may still form, and where nothing breaks whose phase could matter.
	warmingPrologue = 5 * time.Second
	// settleInterval is how often it is asked whether every record has met its end.
	settleInterval = 250 * time.Millisecond
	// quietTime is what the last high watermarks and commits need to get through.
	quietTime = time.Second
	// repairTime is how long the cluster has to become whole again before its logs
	// are read.
	repairTime = 90 * time.Second
)

// A repetition is one run of a scenario.
type repetition struct {
	spec    *scenario.Spec
	options *Options
	index   int
	began   time.Time
	stage   func(what string)

	site     *site
	watching *watcher
	progress *progress
	seen     ledger.Observed
	folder   string
	warnings []string
	readings Readings
	scaled   []result.Decision
	operated []operator.Entry
}

// seed is the repetition's own. That of another scenario is another one: else all
// scenarios would have the same luck in their third repetition.
func (r *repetition) seed() uint64 {
	own := rng.New(rng.Derive(r.options.Seed, uint64(r.index)), "measure", r.spec.Name)
	return own.Uint64()
}

// untilLoad is how long before the load this repetition's clients start.
func (r *repetition) untilLoad() time.Duration {
	until := warmingPrologue
	if !r.options.warmsItself {
		phase := rng.New(r.seed(), "measure", "phase")
		until = prologue + phase.UniformDuration(0, r.longestPhase())
	}
	if r.spec.Uses(scenario.Java) {
		until += javaPrologue
	}
	return until
}

// longestPhase is how much longer than the prologue the load is waited for at most.
// Brokers look for followers that lag every half replica.lag.time.max.ms, and the
// repetitions of a cluster's life follow each other in about a minute: where followers
// are made to lag for longer, a fault shall meet those looks at any phase too.
func (r *repetition) longestPhase() time.Duration {
	between := r.spec.Clusters[0].Config.ReplicaLagTimeMax / 2
	for i := range r.spec.Faults {
		switch r.spec.Faults[i].Kind { //nolint:exhaustive // the others end a follower or leave it alone
		case scenario.NetworkPartition, scenario.NetworkLoss, scenario.NetworkDelay, scenario.BrokerPause:
			if r.spec.Faults[i].Duration > between {
				return between
			}
		default:
		}
	}
	return beatPhase
}

// run does it all on a cluster that is as good as new, and ends its clients.
func (r *repetition) run(ctx context.Context, l *life) (seen result.Replication, err error) {
	if r.folder, err = os.MkdirTemp(memory(), fmt.Sprintf("%s%d-", folderPrefix, os.Getpid())); err != nil {
		return seen, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(r.folder)) }()
	l.round = r.index + 1
	r.site = &site{admin: l.admin, cluster: l.cluster}
	if err := r.prepare(ctx); err != nil {
		return seen, err
	}
	defer func() { _ = r.site.endClients() }() // those that an error has left; the others have ended
	if err := r.load(ctx); err != nil {
		return seen, err
	}
	r.stage("accounting for every record")
	seen, err = ledger.Account(&r.seen)
	seen.Warnings = append(seen.Warnings, r.warnings...)
	seen.Decisions, seen.Operator = r.scaled, r.operated
	if kept := r.keep(); kept != nil {
		err = errors.Join(err, kept)
	}
	return seen, err
}

// memory is a directory in memory, or else the usual one: a client that writes its
// journal must not wait for a disk on which others are syncing.
func memory() string {
	const shared = "/dev/shm"
	if info, err := os.Stat(shared); err == nil && info.IsDir() {
		return shared
	}
	return os.TempDir()
}

// folderPrefix begins the name of a repetition's folder; the process's id follows.
const folderPrefix = "kafkasim-measure-"

// sweepFolders removes the folders of processes that are gone.
func sweepFolders(log io.Writer) {
	left, _ := filepath.Glob(filepath.Join(memory(), folderPrefix+"*-*")) // the pattern is a good one
	for _, folder := range left {
		id, _, _ := strings.Cut(strings.TrimPrefix(filepath.Base(folder), folderPrefix), "-")
		pid, err := strconv.Atoi(id)
		if err != nil || !errors.Is(syscall.Kill(pid, 0), syscall.ESRCH) {
			continue
		}
		if err := os.RemoveAll(folder); err == nil {
			_, _ = fmt.Fprintf(log, "removed %s, which a run that was killed had left\n", folder)
		}
	}
}

// behindProxy is what a result says of an engine whose proxy publishes the ports.
const behindProxy = "the container engine publishes ports through a proxy that accepts connections for a dead broker too, so clients look elsewhere " +
	`later than they would; set "userland-proxy": false in its daemon.json and start it again`

// prepare warms the cluster up, creates the topics and starts the clients.
func (r *repetition) prepare(ctx context.Context) error {
	if r.site.cluster.Proxied() {
		r.warnings = append(r.warnings, behindProxy)
	}
	if err := r.site.coordinated(ctx); err != nil {
		return err
	}
	if !r.options.warmsItself {
		if err := r.warm(ctx); err != nil {
			return err
		}
	}
	if err := r.site.setQuotas(ctx); err != nil {
		return err
	}
	if err := r.site.createTopics(ctx); err != nil {
		return err
	}
	if err := r.site.electPreferred(ctx); err != nil {
		return err
	}
	zero := time.Now().Add(r.untilLoad())
	r.seen = ledger.Observed{Spec: r.spec, Index: r.index, Zero: zero, LoadEnd: zero.Add(r.spec.Duration), Grid: r.options.Grid}
	for p := range r.spec.Producers {
		r.seen.Offered = append(r.seen.Offered, load.Offered(r.spec, p, r.seed()))
	}
	r.stage("starting the clients")
	return r.site.startClients(ctx, r, zero, r.folder)
}

// warm warms the cluster up.
func (r *repetition) warm(ctx context.Context) error {
	r.stage("warming up")
	w, err := r.site.warmUp(ctx, r.site.cluster.Bootstrap())
	if err != nil {
		return fmt.Errorf("warm up: %w", err)
	}
	r.stage(fmt.Sprintf("warm after %.0f s, p95 by second %v", w.After.Seconds(), w.P95))
	if !w.Settled {
		reason := fmt.Sprintf("latencies had not settled after a warm-up of %.0f s", w.After.Seconds())
		r.warnings = append(r.warnings, result.DisturbedWarning(r.index+1, reason))
	}
	return nil
}

// load runs the scenario from its time 0 to its end and reads everything back.
func (r *repetition) load(ctx context.Context) error {
	watching, err := watch(ctx, r.spec, r.site.cluster, r.seen.Zero)
	if err != nil {
		return err
	}
	r.watching, r.progress = watching, newProgress()
	pick := rng.New(r.seed(), "measure", "random target")
	faults := fault.New(r.spec, r.site, r.seen.Zero, pick.IntN, r.options.Log)
	breaking, stopBreaking := context.WithCancel(ctx)
	broken := make(chan error, 1)
	go func() { broken <- bug.Catch(func() error { return faults.Run(breaking) }) }()
	scaled := r.scale(breaking)
	r.stage("load")
	waited := fault.SleepUntil(ctx, r.seen.LoadEnd)
	if waited {
		r.stage("draining")
		waited, err = r.settle(ctx)
	}
	r.seen.End = time.Now()
	if waited && err == nil && r.options.warmsItself {
		err = r.idle(ctx)
	}
	stopBreaking()
	failed := <-broken
	var unscaled error
	r.scaled, unscaled = scaled()
	watching.end()
	if err = errors.Join(err, failed, unscaled); err != nil || !waited {
		return errors.Join(err, ctx.Err())
	}
	for _, f := range faults.Applied() {
		r.seen.Faults = append(r.seen.Faults, ledger.Applied{Index: f.Index, At: f.At, Healed: f.Healed, Brokers: f.Brokers, Asked: f.Asked, Skipped: f.Skipped})
		if f.Skipped != "" {
			r.warnings = append(r.warnings, fmt.Sprintf("fault %d (line %d) was skipped: %s", f.Index+1, r.spec.Faults[f.Index].Line, f.Skipped))
		}
	}
	r.seen.Operations, r.operated = r.operations(faults.Tasks()), faults.OperatorLog()
	r.seen.Watermarks, r.seen.Usage, r.seen.Clocks = watching.watermarks, watching.usage, watching.clocks
	return r.collect(ctx, faults)
}

// fewRequests are too few to say what one costs.
const fewRequests = 500

// clientCost is the processor time that a process has used for each of its requests, if
// it has said so.
func clientCost(file *journal.File) []time.Duration {
	for i := range file.Entries {
		if e := &file.Entries[i]; e.Kind == journal.Used && e.Offset > 0 && e.Count >= fewRequests {
			return []time.Duration{time.Duration(e.Offset / int64(e.Count))}
		}
	}
	return nil
}

// collect reads back what the run has left: journals, logs, the metadata log.
func (r *repetition) collect(ctx context.Context, faults *fault.Executor) error {
	r.stage("reading back")
	if err := r.site.endClients(); err != nil {
		r.warnings = append(r.warnings, result.DisturbedWarning(r.index+1, err.Error()))
	}
	for _, c := range r.site.clients {
		for _, path := range c.journals() {
			file, err := journal.Read(path)
			if err != nil {
				return err
			}
			r.seen.Journals = append(r.seen.Journals, file)
			r.offered(&file)
			r.readings.ClientCPU = append(r.readings.ClientCPU, clientCost(&file)...)
		}
	}
	if err := errors.Join(faults.Finish(ctx), r.garbage(ctx)); err != nil {
		return err
	}
	if err := r.site.inSync(ctx, repairTime); err != nil {
		r.warnings = append(r.warnings, "the logs were read before the cluster was whole again: "+err.Error())
	}
	fault.SleepUntil(ctx, time.Now().Add(quietTime))
	back, err := r.site.readBack(ctx, r.site.cluster.Bootstrap())
	if err != nil {
		return err
	}
	r.seen.Logs, r.seen.Markers, r.seen.LogStart, r.seen.LogEnd, r.seen.Committed = back.logs, back.markers, back.start, back.end, back.committed
	r.seen.History, err = r.history(ctx)
	return err
}

// offered takes over when records came into being whose producer waits for the end of the last one, or for a call.
func (r *repetition) offered(file *journal.File) {
	if file.Header.Role == journal.RoleConsumer {
		return
	}
	for i := range file.Entries {
		if e := &file.Entries[i]; e.Kind == journal.Sent && !r.spec.Producers[e.ID.Producer].Arrivals.Planned() {
			at := &r.seen.Offered[e.ID.Producer][e.ID.Instance]
			*at = append(*at, time.Duration(e.Intended-r.seen.Zero.UnixNano()))
		}
	}
}

// history reads the metadata log of the controller that has it longest.
func (r *repetition) history(ctx context.Context) (longest metadatalog.History, err error) {
	for _, id := range r.site.Controllers() {
		n, err := r.site.node(id)
		if err != nil {
			return longest, err
		}
		raw, err := n.MetadataLog(ctx)
		if err != nil {
			return longest, err
		}
		if r.options.Keep != "" {
			r.write(fmt.Sprintf("metadata-%d.log", id), raw)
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

// settle waits until every record has met its end, or the drain is over; false
// when ctx ended first.
func (r *repetition) settle(ctx context.Context) (bool, error) {
	until := r.seen.LoadEnd.Add(r.spec.Drain)
	for time.Now().Before(until) {
		if done, err := r.settled(ctx); done || err != nil {
			return err == nil, err
		}
		if !fault.SleepUntil(ctx, time.Now().Add(settleInterval)) {
			return false, nil
		}
	}
	return ctx.Err() == nil, nil
}

// keep copies what was observed raw to the directory that was asked for.
func (r *repetition) keep() error {
	if r.options.Keep == "" {
		return nil
	}
	for _, n := range r.site.cluster.Nodes() {
		if text, err := n.Logs(context.Background()); err == nil {
			r.write(fmt.Sprintf("node-%d.log", n.ID()), text)
		}
	}
	return r.keepJournals()
}

// keepJournals takes the place of those that another run has left there.
func (r *repetition) keepJournals() error {
	target := filepath.Join(r.keepFolder(), "journals")
	return errors.Join(os.RemoveAll(filepath.Join(r.folder, socketFolder)), os.RemoveAll(target), os.MkdirAll(target, 0o755), os.CopyFS(target, os.DirFS(r.folder)))
}

func (r *repetition) keepFolder() string {
	return filepath.Join(r.options.Keep, r.spec.Name, fmt.Sprintf("repetition-%d", r.index+1))
}

// write keeps one raw file; that it could not is said and does not end the run.
func (r *repetition) write(name string, content []byte) {
	err := os.MkdirAll(r.keepFolder(), 0o755)
	if err == nil {
		err = os.WriteFile(filepath.Join(r.keepFolder(), name), content, 0o644)
	}
	if err != nil {
		_, _ = fmt.Fprintf(r.options.Log, "cannot keep %s: %v\n", name, err)
	}
}
