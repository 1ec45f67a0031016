package render

import (
	"bufio"
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
)

// This file is the parent's side of the child process.

// These limits are CPU time, so that a busy machine gives the same result.
// A chart or template may take baseTime, and timePerByte for its input, up to maxTime. A
// kustomization has no loops, but takes seconds for a thousand resources, so it always gets
// maxTime.
const (
	baseTime    = 5 * time.Second
	timePerByte = 10 * time.Microsecond
	maxTime     = 30 * time.Second
)

func (j Job) timeLimit() time.Duration {
	if j.Kustomize != nil {
		return maxTime
	}
	limit := baseTime
	for _, f := range j.Files {
		limit += time.Duration(len(f.Text)) * timePerByte
	}
	return min(limit, maxTime)
}

// A child is a running child process.
type child struct {
	cmd    *exec.Cmd
	stdin  io.Writer
	stdout *bufio.Reader
}

func startChild() (*child, error) {
	executable, err := os.Executable()
	if err != nil {
		return nil, err
	}
	//nolint:gosec,noctx // It is this program, and it outlives the context of one job.
	cmd := exec.Command(executable, childFlag)
	cmd.Env = []string{}
	cmd.Dir = filepath.Dir(executable)
	stdin, inErr := cmd.StdinPipe()
	stdout, outErr := cmd.StdoutPipe()
	if err := errors.Join(inErr, outErr); err != nil {
		return nil, err
	}
	return &child{cmd, stdin, bufio.NewReader(stdout)}, cmd.Start()
}

// A worker runs one job at a time in its own child process.
type worker struct {
	child *child
	spent *atomic.Int64 // of its Renderer
}

func (w *worker) stop() {
	if w.child != nil {
		_ = w.child.cmd.Process.Kill() // It may have ended already.
		_ = w.child.cmd.Wait()         // The exit status of a killed process is not useful.
		w.child = nil
	}
}

// render runs a job, and traces the lines of its output.
func (w *worker) render(ctx context.Context, job Job) *Output {
	run := func(job Job) response { return w.run(ctx, job) }
	result := run(job)
	out := result.Output
	if len(result.Documents) > 0 {
		t := newTracer(job, result.Documents)
		t.confirm(run)
		out.Text, out.Origins = t.output()
	}
	return &out
}

// run sends a job to the child. A child that exceeds a limit exits, and is replaced for the next job.
func (w *worker) run(ctx context.Context, job Job) response {
	if ctx.Err() != nil {
		return overLimit("", "the time limit")
	}
	if spent := time.Duration(w.spent.Load()); spent >= maxTotalTime || (job.IsDeferred && spent >= maxTotalTime/2) {
		return failed(configfile.Location{},
			"the time for rendering is used up; audit the repository's folders one at a time")
	}
	if w.child == nil {
		c, err := startChild()
		if err != nil {
			return failed(configfile.Location{}, "the process that renders it did not start: "+err.Error())
		}
		w.child = c
	}
	request := job.encode()
	process := w.child.cmd.Process
	keepAlive := context.AfterFunc(ctx, func() { _ = process.Kill() }) // It may have ended already.
	result, running, err := w.child.exchange(request)
	w.spent.Add(int64(result.CPUTime))
	isKilled := !keepAlive()
	cmd := w.child.cmd
	if isKilled || err != nil {
		w.stop()
	}
	switch {
	case err == nil:
		return result
	case cmd.ProcessState.ExitCode() == exitOutOfTime:
		w.spent.Add(int64(job.timeLimit()))
		return overLimit(running, fmt.Sprintf("the time limit of %.0f s", job.timeLimit().Seconds()))
	case cmd.ProcessState.ExitCode() == exitOutOfMemory:
		return overLimit(running, "the memory limit of 384 MiB")
	}
	return overLimit(running, "the limit on the stack or on one allocation") // The runtime has ended the process.
}

// exchange sends a request and reads the response. running is the file of the last template that has started.
func (c *child) exchange(request []byte) (result response, running string, err error) {
	_, err = c.stdin.Write(request)
	for err == nil {
		var line string
		line, err = c.stdout.ReadString('\n')
		if line == "\n" {
			err = gob.NewDecoder(c.stdout).Decode(&result)
			break
		}
		if err == nil {
			running = strings.TrimSuffix(line, "\n")
		}
	}
	return result, running, err
}

const outputLimit = "the limit of 1 MiB on its output"

// overLimit is the response for a job that has exceeded a limit. file is "" if the template is not known.
func overLimit(file, limit string) response {
	result := failed(configfile.Location{File: file}, "it exceeds "+limit)
	result.IsOverLimit = true
	return result
}
