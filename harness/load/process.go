package load

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/kafkasim/kafkasim/harness/service"
)

// keptWords is how much of what a client process writes to stderr is kept.
const keptWords = 4 << 10 // bytes

// A Child is a started process.
type Child interface {
	Signal(s syscall.Signal) error
	// Wait waits until it has ended, which it has when its output has.
	Wait() error
}

// A Launch starts a process with a plan's file as its last argument, which is killed when ctx
// ends. It returns the process's standard input and output; its standard error goes to words.
type Launch func(ctx context.Context, file string, words io.Writer) (child Child, in io.WriteCloser, out io.Reader, err error)

// A Process is a client process. Its methods may be called from several
// goroutines at a time.
type Process struct {
	name  string
	child Child
	words *tail
	ready chan struct{} // closed when it can work
	ended chan struct{} // closed when it has ended
	err   error         // why it ended; set before ended is closed

	joined atomic.Bool

	mutex    sync.Mutex // guards what follows
	commands io.WriteCloser
	killed   bool
}

// Command starts processes of this machine, as {"kafkasim", "client-process"} does. They die
// when this one does.
func Command(line []string) Launch {
	return func(ctx context.Context, file string, words io.Writer) (Child, io.WriteCloser, io.Reader, error) {
		if len(line) == 0 {
			return nil, nil, nil, errors.New("no command to start client processes with")
		}
		c := exec.CommandContext(ctx, line[0], append(line[1:len(line):len(line)], file)...)
		// A group of its own: an interrupt at the terminal is for the parent alone.
		c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
		c.Stderr = words
		out, err := c.StdoutPipe()
		if err != nil {
			return nil, nil, nil, err
		}
		in, err := c.StdinPipe()
		if err != nil {
			return nil, nil, nil, err
		}
		return command{c}, in, out, c.Start()
	}
}

// A command is a process of this machine.
type command struct{ *exec.Cmd }

// Signal is Child's.
func (c command) Signal(s syscall.Signal) error { return c.Process.Signal(s) }

// Start begins a client process.
func Start(ctx context.Context, launch Launch, p Plan) (*Process, error) {
	if err := p.check(); err != nil {
		return nil, err
	}
	file := p.Journal + ".plan"
	if err := p.write(file); err != nil {
		return nil, err
	}
	proc := &Process{
		name: fmt.Sprintf("%s %d.%d", p.Role, p.Index, p.Member), words: &tail{},
		ready: make(chan struct{}), ended: make(chan struct{}),
	}
	var out io.Reader
	var err error
	proc.child, proc.commands, out, err = launch(ctx, file, proc.words)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("load: start %s: %w", proc.name, err), os.Remove(file))
	}
	go proc.attend(out, file)
	return proc, nil
}

// attend follows the child to its end.
func (p *Process) attend(out io.Reader, file string) {
	lines, ready := bufio.NewScanner(out), sync.OnceFunc(func() { close(p.ready) })
	for lines.Scan() {
		switch lines.Text() {
		case readyWord:
			ready()
		case joinedWord:
			p.joined.Store(true)
		}
	}
	_, _ = io.Copy(io.Discard, out) // until the child has ended
	err := p.child.Wait()
	_ = os.Remove(file) // it may be gone with its folder
	p.mutex.Lock()
	if p.killed {
		err = nil
	}
	_ = p.commands.Close() // closed by Wait as a rule
	p.mutex.Unlock()
	if err != nil {
		p.err = fmt.Errorf("load: %s ended: %w%s", p.name, err, p.words.quote())
	}
	close(p.ended)
}

// Ready waits until the clients are connected.
func (p *Process) Ready(ctx context.Context) error {
	select {
	case <-p.ready:
		return nil
	default:
	}
	select {
	case <-p.ready:
		return nil
	case <-p.ended:
		if p.err != nil {
			return p.err
		}
		return fmt.Errorf("load: %s ended before it was ready%s", p.name, p.words.quote())
	case <-ctx.Done():
		return fmt.Errorf("load: %s is not ready: %w%s", p.name, ctx.Err(), p.words.quote())
	}
}

// Wait waits until the process has ended, and says why if it was neither killed
// by Kill nor left in good order.
func (p *Process) Wait(ctx context.Context) error {
	select {
	case <-p.ended:
		return p.err
	default:
	}
	select {
	case <-p.ended:
		return p.err
	case <-ctx.Done():
		return fmt.Errorf("load: %s has not ended: %w", p.name, ctx.Err())
	}
}

// Works says whether the process is ready and has not ended.
func (p *Process) Works() bool {
	select {
	case <-p.ready:
		return !p.Ended()
	default:
		return false
	}
}

// Joined says whether a member has had an assignment, be it an empty one.
func (p *Process) Joined() bool { return p.joined.Load() }

// Ended says whether the process has ended.
func (p *Process) Ended() bool {
	select {
	case <-p.ended:
		return true
	default:
		return false
	}
}

// Kill ends the process at once (SIGKILL), frozen or not, and says when.
func (p *Process) Kill() (time.Time, error) {
	p.mutex.Lock()
	p.killed = true
	p.mutex.Unlock()
	return p.signal(syscall.SIGKILL)
}

// Pause freezes the process (SIGSTOP); its connections stay open.
func (p *Process) Pause() (time.Time, error) { return p.signal(syscall.SIGSTOP) }

// Resume lets a frozen process go on (SIGCONT).
func (p *Process) Resume() (time.Time, error) { return p.signal(syscall.SIGCONT) }

func (p *Process) signal(s syscall.Signal) (time.Time, error) {
	err := p.child.Signal(s)
	at := time.Now()
	if err != nil {
		return at, fmt.Errorf("load: %s: %w%s", p.name, err, p.words.quote())
	}
	return at, nil
}

// Leave asks the process to end in good order: a producer takes nothing more and
// flushes, a member finishes what it has polled, commits and leaves its group. It
// does not wait.
func (p *Process) Leave() error { return p.tell(order{Leave: true}) }

// Slow makes the processing of every record that is begun from now on take
// factor times as long as the scenario has it.
func (p *Process) Slow(factor float64) error {
	if factor <= 0 {
		return fmt.Errorf("load: processing cannot take %g times as long", factor)
	}
	return p.tell(order{Slow: factor})
}

// Trouble tells an instance of a service what is wrong with it from now on.
func (p *Process) Trouble(t service.Trouble) error { return p.tell(order{Trouble: &t}) }

func (p *Process) tell(o order) error {
	line, err := json.Marshal(o)
	if err != nil {
		return fmt.Errorf("load: command: %w", err)
	}
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if _, err := p.commands.Write(append(line, '\n')); err != nil {
		return fmt.Errorf("load: %s: %w%s", p.name, err, p.words.quote())
	}
	return nil
}

// A tail keeps the last bytes written to it.
type tail struct {
	mutex sync.Mutex
	kept  []byte
}

func (t *tail) Write(b []byte) (int, error) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.kept = append(t.kept, b...)
	if over := len(t.kept) - keptWords; over > 0 {
		t.kept = append(t.kept[:0], t.kept[over:]...)
	}
	return len(b), nil
}

// quote is what was kept, for the end of a message.
func (t *tail) quote() string {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if text := strings.TrimSpace(string(t.kept)); text != "" {
		return "; it said: " + text
	}
	return ""
}
