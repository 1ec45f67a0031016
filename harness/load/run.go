package load

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"runtime/debug"
	"sync"
	"sync/atomic"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/service"
)

// A controlCommand is one JSON line that the parent writes to a client process's standard input.
type controlCommand struct {
	Leave    bool    `json:"leave,omitempty"`
	Slowdown float64 `json:"slow,omitempty"` // processing time multiplier; 0 leaves it unchanged

	ServiceFault *service.Degradation `json:"trouble,omitempty"` // for a service instance; nil leaves it unchanged
}

// Status lines that a client process prints: statusReady once it is connected, and statusJoined
// whenever a consumer receives an assignment.
const (
	statusReady  = "ready"
	statusJoined = "joined"
)

// errParentGone ends a client process whose parent has exited.
var errParentGone = errors.New("load: whoever gave the commands is gone")

// A runner holds the state of a client process, on the child's side.
type runner struct {
	plan         Plan
	journal      *journal.Writer
	reportStatus func(status string)
	stderr       io.Writer // receives non-fatal errors

	shutdownRequested chan struct{} // closed when a graceful shutdown is requested
	shutdownOnce      sync.Once
	slowdownBits      atomic.Uint64 // float64 bits of the processing time multiplier
	serviceFault      atomic.Pointer[service.Degradation]
	meter             usageMeter
}

// Main is the entry point of a client process. It runs the plan stored in file, prints status lines
// to out and writes non-fatal errors to stderr.
func Main(ctx context.Context, file string, commands io.Reader, out, stderr io.Writer) error {
	p, err := readPlan(file)
	if err != nil {
		return err
	}
	debug.SetGCPercent(clientGCPercent)
	return run(ctx, p, commands, stderr, func(status string) { _, _ = fmt.Fprintln(out, status) }) // a dead parent is detected by EOF on commands
}

// clientGCPercent trades a few megabytes for fewer garbage collections. A client process has a
// small heap and shares two cores with the cluster.
const clientGCPercent = 400

// run executes a client plan until it receives a leave command, and returns after a graceful
// shutdown. If ctx is done or commands reaches EOF first, it returns without a graceful shutdown.
// If commands is nil, only ctx stops it.
func run(ctx context.Context, p Plan, commands io.Reader, stderr io.Writer, reportStatus func(status string)) error {
	if err := p.validate(); err != nil {
		return err
	}
	r := &runner{plan: p, reportStatus: reportStatus, stderr: stderr, shutdownRequested: make(chan struct{})}
	r.slowdownBits.Store(math.Float64bits(1))
	r.serviceFault.Store(&p.Trouble)
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	if commands != nil {
		go func() { cancel(r.handleCommands(commands)) }()
	}
	var err error
	switch p.Role {
	case journal.RoleProducer:
		err = r.runProducer(ctx)
	case journal.RoleService:
		err = r.runService(ctx)
	case journal.RoleRequests:
		err = r.runRequestGenerator(ctx)
	default:
		err = r.runConsumer(ctx)
	}
	if err == nil {
		err = context.Cause(ctx)
	}
	if r.journal != nil {
		err = errors.Join(err, r.journal.Close())
	}
	return err
}

// handleCommands executes commands until the input ends. It keeps reading after a leave command, so
// that the parent's death still ends the process.
func (r *runner) handleCommands(commands io.Reader) error {
	lines := bufio.NewScanner(commands)
	for lines.Scan() {
		var c controlCommand
		if err := json.Unmarshal(lines.Bytes(), &c); err != nil {
			return fmt.Errorf("load: command %q: %w", lines.Text(), err)
		}
		if c.Slowdown > 0 {
			r.slowdownBits.Store(math.Float64bits(c.Slowdown))
		}
		if c.ServiceFault != nil {
			r.serviceFault.Store(c.ServiceFault)
		}
		if c.Leave {
			r.shutdownOnce.Do(func() { close(r.shutdownRequested) })
		}
	}
	return errParentGone
}

// slowdown returns the current processing time multiplier.
func (r *runner) slowdown() float64 { return math.Float64frombits(r.slowdownBits.Load()) }

// isShuttingDown reports whether a graceful shutdown has been requested.
func (r *runner) isShuttingDown() bool {
	select {
	case <-r.shutdownRequested:
		return true
	default:
		return false
	}
}

// createJournal creates the process's journal with the given header notes.
func (r *runner) createJournal(notes map[string]string) (err error) {
	r.journal, err = journal.Create(r.plan.Journal, r.plan.journalHeader(notes))
	return err
}

// recordNow appends an entry to the journal, stamped with the current time.
func (r *runner) recordNow(e journal.Entry) {
	e.At = nowNanos()
	r.journal.Append(e)
}

// quitChannel returns a channel that is closed when a shutdown is requested or ctx is done.
func (r *runner) quitChannel(ctx context.Context) <-chan struct{} {
	done := make(chan struct{})
	go func() {
		defer close(done)
		select {
		case <-r.shutdownRequested:
		case <-ctx.Done():
		}
	}()
	return done
}
