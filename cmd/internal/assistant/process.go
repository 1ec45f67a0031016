package assistant

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"time"
)

// ChildCommand is the hidden command that reads a Call with ReadCall and runs it.
const ChildCommand = "mcp-call"

// A Call is the request from the server to a child process.
type Call struct {
	Args     []string // the command line, without the program's name
	Scenario string   // the text of the scenario that Args names as "-"
	Home     string   // see Config
	// Deadline is when the server kills the child. It cancels the call before that.
	Deadline time.Time
}

// ReadCall reads a child's request. The returned context ends when the server closes stdin, which it does to cancel the
// call, and which also happens if the server is killed. It has the call's deadline, so that a study finishes its steps
// in order.
func ReadCall(ctx context.Context, stdin io.Reader) (context.Context, Call, error) {
	var call Call
	if err := json.NewDecoder(stdin).Decode(&call); err != nil {
		return ctx, call, fmt.Errorf("cannot read the request of kafkasim mcp: %w", err)
	}
	ctx, cancel := context.WithDeadline(ctx, call.Deadline)
	go func() {
		defer cancel()
		_, _ = io.Copy(io.Discard, stdin) // An error also ends the input.
	}()
	return ctx, call, nil
}

const (
	// The limits on a command's stdout and stderr keep a result at about 5,000 tokens.
	maxOutputBytes  = 16_000
	maxMessageBytes = 4_000
	// killDelay is how long a canceled child may take to report its finished runs.
	killDelay = 2 * time.Second
	// outputColumns is wide enough that few lines are wrapped and indented.
	outputColumns = "400"
)

// errTimeLimit is the cause with which the context of a tool call ends at Config.TimeLimit.
var errTimeLimit = errors.New("the time limit has passed")

// simulate is like execute, but first waits until few enough simulations are running. The wait counts against the time
// limit, so newCall receives the time that remains.
func (s *server) simulate(
	ctx context.Context,
	adviceIfSlow string,
	newCall func(remaining time.Duration) Call,
) (string, error) {
	const adviceIfBusy = "repeat the call when the others have ended"
	select {
	case s.slots <- struct{}{}:
	default:
		select {
		case s.slots <- struct{}{}:
			adviceIfSlow = "this call had to wait for others, so " + adviceIfBusy + ", " + adviceIfSlow
		case <-ctx.Done(): // A client that has canceled the call ignores the result.
			return "", fmt.Errorf("the server was busy with other calls until the time limit of %v; %s",
				s.TimeLimit, adviceIfBusy)
		}
	}
	defer func() { <-s.slots }()
	deadline, _ := ctx.Deadline()
	return s.execute(ctx, newCall(time.Until(deadline)), adviceIfSlow)
}

// execute runs a command in a child process, and returns its output followed by its messages. If the command has no
// result, the error contains them.
func (s *server) execute(ctx context.Context, call Call, adviceIfSlow string) (string, error) {
	call.Home = s.Home
	deadline, _ := ctx.Deadline()
	call.Deadline = deadline.Add(killDelay)
	stdout := &limitedText{maxBytes: maxOutputBytes}
	stderr := &limitedText{maxBytes: maxMessageBytes}
	code, err := s.runChild(ctx, call, stdout, stderr)
	output := stdout.String()
	messages := stderr.String()
	switch {
	case ctx.Err() != nil && !errors.Is(context.Cause(ctx), errTimeLimit):
		return "", ctx.Err()
	case err == nil && s.IsResult(code):
		return joinParagraphs(output, messages), nil
	case ctx.Err() != nil:
		notice := fmt.Sprintf("stopped at the time limit of %v; %s, or restart `kafkasim mcp` with a larger --max-time",
			s.TimeLimit, adviceIfSlow)
		if output == "" {
			return "", errors.New(notice)
		}
		return joinParagraphs("Incomplete result: "+notice+".", messages, output), nil
	case err != nil:
		return "", fmt.Errorf("cannot start the command: %w; restart `kafkasim mcp`", err)
	case messages == "":
		messages = "the command was killed, probably for lack of memory; " + adviceIfSlow
	}
	return "", errors.New(joinParagraphs(messages, output))
}

// runChild returns the exit code of a child process, or an error if it did not start.
func (s *server) runChild(ctx context.Context, call Call, stdout, stderr io.Writer) (exitCode int, err error) {
	executable, exeErr := os.Executable()
	folder, folderErr := os.Getwd()
	if err := errors.Join(exeErr, folderErr); err != nil {
		return 0, err
	}
	cmd := exec.CommandContext(ctx, executable, ChildCommand)
	cmd.Args[0] = "kafkasim"
	cmd.Env = []string{"PWD=" + folder, "COLUMNS=" + outputColumns} // The server's variables may hold secrets.
	cmd.Env = append(cmd.Env, s.ChildEnvironment...)
	cmd.Stdout = stdout
	cmd.Stderr = stderr
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return 0, err
	}
	cmd.Cancel = stdin.Close
	cmd.WaitDelay = killDelay
	if err := cmd.Start(); err != nil {
		return 0, err
	}
	_ = json.NewEncoder(stdin).Encode(call) // A child without a complete request fails.
	_ = cmd.Wait()                          // The exit code describes the outcome.
	return cmd.ProcessState.ExitCode(), nil
}

func joinParagraphs(paragraphs ...string) (text string) {
	for _, p := range paragraphs {
		text = strings.TrimSpace(text + "\n\n" + p)
	}
	return text
}

// A limitedText keeps the start of a command's output, which has the most important part.
type limitedText struct {
	maxBytes   int
	kept       []byte
	totalBytes int
}

// Write discards what exceeds the limit.
func (t *limitedText) Write(p []byte) (int, error) {
	t.kept = append(t.kept, p[:min(len(p), t.maxBytes-len(t.kept))]...)
	t.totalBytes += len(p)
	return len(p), nil
}

// String returns the text. If it was too long, it ends after a complete line, with a notice.
func (t *limitedText) String() string {
	text := string(t.kept)
	if t.totalBytes > len(text) {
		if end := strings.LastIndexByte(text, '\n'); end > 0 {
			text = text[:end]
		}
		text += fmt.Sprintf("\n[Truncated after %d of %d bytes. Narrow the request, or use the command line.]",
			len(text), t.totalBytes)
	}
	return strings.ToValidUTF8(text, "")
}
