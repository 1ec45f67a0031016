package main

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/modelcontextprotocol/go-sdk/mcp"
	"github.com/rogpeppe/go-internal/txtar"

	"github.com/kafkasim/kafkasim/cmd/internal/assistant"
)

type toolArgs = map[string]any

// An mcpClient is the SDK's client, connected to a process of `kafkasim mcp`.
type mcpClient struct {
	*mcp.ClientSession
	t    *testing.T
	base string // holds the files of testdata/mcp/files.txtar; the server runs in its folder "project"
}

// startMCP starts a server. When the test ends, it checks that the server exits normally and has changed no file.
func startMCP(t *testing.T, flags ...string) mcpClient {
	t.Helper()
	return startMCPIn(t, "project", flags...)
}

// startMCPIn starts a server in "project", or in "outside", which is its home folder.
func startMCPIn(t *testing.T, dir string, flags ...string) mcpClient {
	t.Helper()
	base := t.TempDir()
	project := filepath.Join(base, "project")
	outside := filepath.Join(base, "outside")
	if err := errors.Join(
		txtar.Write(txtar.Parse([]byte(mustReadFile(t, "testdata/mcp/files.txtar"))), base),
		os.Symlink("../../outside", filepath.Join(project, "links/kafka")),
		syscall.Mkfifo(filepath.Join(project, "pipe"), 0o600),
	); err != nil {
		t.Fatal(err)
	}
	before := describeFiles(t, base)
	cmd := exec.Command("kafkasim", append([]string{"mcp"}, flags...)...)
	cmd.Dir = filepath.Join(base, dir)
	cmd.Stderr = os.Stderr
	cmd.Env = []string{
		"HOME=" + outside,
		"TMPDIR=" + outside,
		"GITHUB_ACTIONS=true",
		"GITHUB_STEP_SUMMARY=summary.md",
		"TOKEN=" + privateText,
	}
	session, err := mcp.NewClient(&mcp.Implementation{Name: "test"}, nil).Connect(t.Context(),
		&mcp.CommandTransport{Command: cmd}, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := session.Close(); err != nil {
			t.Errorf("the server did not exit normally: %v", err)
		}
		if after := describeFiles(t, base); !slices.Equal(before, after) {
			t.Errorf("the files changed from %v to %v", before, after)
		}
	})
	return mcpClient{session, t, base}
}

// describeFiles returns the path and modification time of everything below dir.
func describeFiles(t *testing.T, dir string) (all []string) {
	t.Helper()
	if err := filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		if err == nil {
			all = append(all, path+" "+info.ModTime().String())
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
	return all
}

// privateText occurs in the server's environment and in the files outside its folder.
const privateText = "not-for-assistants"

// expect calls a tool, and checks whether it reports an error and that its text matches a regular expression.
func (c mcpClient) expect(tool string, args toolArgs, isError bool, pattern string) string {
	c.t.Helper()
	r, err := c.CallTool(c.t.Context(), &mcp.CallToolParams{Name: tool, Arguments: args})
	if err != nil {
		c.t.Fatal(err)
	}
	text := r.Content[0].(*mcp.TextContent).Text
	if r.IsError != isError || !regexp.MustCompile("(?s)"+pattern).MatchString(text) ||
		strings.Contains(text, privateText) {
		c.t.Errorf("%s %v: got isError=%v and\n%s\nwant isError=%v, %s and no private text",
			tool, args, r.IsError, text, isError, pattern)
	}
	return text
}

func skillScenario() string { return parseDocPage("SKILL.md", assistant.Skill).codeBlocks[0].text }

func TestMCPListsReadOnlyTools(t *testing.T) {
	t.Parallel()
	c := startMCP(t)
	var names []string
	for tool, err := range c.Tools(t.Context(), nil) {
		if err != nil || !tool.Annotations.ReadOnlyHint {
			t.Fatalf("got %v and %v, want a read-only tool", tool, err)
		}
		names = append(names, tool.Name)
		for name, argument := range tool.InputSchema.(toolArgs)["properties"].(toolArgs) {
			if _, isSingle := argument.(toolArgs)["type"].(string); !isSingle {
				t.Errorf("the argument %s of %s has several types", name, tool.Name)
			}
		}
	}
	if want := []string{"audit", "lookup", "plan", "run"}; !slices.Equal(names, want) {
		t.Errorf("the tools are %v, want %v", names, want)
	}
	c.expect("lookup", toolArgs{"topic": "guide"}, false, "^---\nname: kafkasim\ndescription: ")
	c.expect("lookup", toolArgs{"topic": "key", "name": "faults.kind"}, false, "broker_crash")
	c.expect("lookup", toolArgs{"topic": "example"}, false, "frozen-leader")
	c.expect("lookup", toolArgs{"topic": "example", "name": "frozen-leader"}, false, "scenario: frozen-leader")
	c.expect("lookup", toolArgs{"topic": "key", "name": "producers.config.acks"}, false, "which replicas.*aiokafka")
	c.expect("lookup", toolArgs{"topic": "metrics"}, false, "lag.time")
	c.expect("lookup", toolArgs{"topic": "metrics", "name": "lag.time"}, false, `^METRIC[^\n]*\nlag.time`)
	c.expect("lookup", toolArgs{"topic": "metrics", "name": "nosuch"}, true, "lists them all")
}

func TestMCPRunsTheSkillsExampleAndItsFix(t *testing.T) {
	t.Parallel()
	c := startMCP(t)
	fix := regexp.MustCompile(`set: \["(.*)"\]`).FindStringSubmatch(assistant.Skill)[1]
	c.expect("run", toolArgs{"scenario": skillScenario()}, false,
		`^leader-crash\n[^\n]*1 of 3 objectives fails.*fail  loss.bound.acked.*Why .*Fix .*Try +--set `+fix+``)
	c.expect("run", toolArgs{"scenario": skillScenario(), "set": []string{fix}}, false, `(pass  .*){3}`)
}

func TestMCPAuditsAndPlans(t *testing.T) {
	t.Parallel()
	c := startMCP(t)
	text := c.expect("audit", toolArgs{"paths": []string{filepath.Join(c.base, "project/app")}, "rate": "10/s"}, false,
		`app/producer.properties:2.*acks=all`)
	if strings.Contains(text, "::error") {
		t.Errorf("the server's GITHUB_ACTIONS reached the command:\n%s", text)
	}
	c.expect("audit", toolArgs{"paths": []string{"chart"}, "rate": "10/s"}, false, "rendered-topic")
	c.expect("plan", toolArgs{"in": "20MB/s", "no-proof": true}, false, `brokers can carry 20 MB/s`)
	c.expect("plan", toolArgs{"scenario": skillScenario(), "provider": "aws,gcp", "no-proof": true}, false, `per month`)
	c.expect("plan", toolArgs{"file": "small.yaml", "traffic": "3x"}, false, `at 3x the traffic.*What breaks first`)
}

// TestMCPArgumentsAreFlags checks that the arguments of a tool are named like the flags that its results mention.
func TestMCPArgumentsAreFlags(t *testing.T) {
	t.Parallel()
	c := startMCP(t)
	for tool, err := range c.Tools(t.Context(), nil) {
		if err != nil {
			t.Fatal(err)
		}
		command, _, err := (&session{}).rootCommand().Find([]string{tool.Name})
		if err != nil || command.Name() != tool.Name { // lookup is not a command.
			continue
		}
		for name := range tool.InputSchema.(toolArgs)["properties"].(toolArgs) {
			if command.Flags().Lookup(name) == nil && !slices.Contains([]string{"scenario", "file", "paths"}, name) {
				t.Errorf("%s has no flag --%s", tool.Name, name)
			}
		}
	}
}

func TestMCPErrorsShowTheCorrection(t *testing.T) {
	t.Parallel()
	c := startMCP(t)
	c.expect("run", toolArgs{}, true, "as scenario, or its path as file")
	c.expect("run", toolArgs{"scenario": "a: 1", "file": "small.yaml"}, true, "not both")
	c.expect("run", toolArgs{"scenario": strings.Replace(skillScenario(), "brokers:", "brokerz:", 1)}, true,
		`scenario:4:.*did you mean "?brokers`)
	c.expect("run", toolArgs{"file": "small.yaml", "runs": 0}, true, "use 1 or more")
	c.expect("plan", toolArgs{"traffic": "3x"}, true, "as scenario, or its path as file")
	c.expect("lookup", toolArgs{"topic": "keys"}, true, "use guide, key, example or metrics")
	c.expect("run", toolArgs{"file": "small.yaml", "set": []string{"acks=all"}}, true, "use producers.app.config.acks$")
	c.expect("run", toolArgs{"scenario": skillScenario() + "linger.ms: 5\n"}, true,
		"use producers.checkout.config.linger.ms")
	c.expect("lookup", toolArgs{"topic": "key", "name": "acks"}, true, "use producers.config.acks$")
	c.expect("lookup", toolArgs{"topic": "key", "name": "producers.app.config.acks"}, true,
		"use producers.config.acks$")
	c.expect("run", toolArgs{"scenario": "frozen-leader"}, true, `{"file": "frozen-leader"}`)
	c.expect("plan", toolArgs{"scenario": "small.yaml"}, true, `{"file": "small.yaml"}`)
	c.expect("run", toolArgs{"file": "app/producer.properties"}, true, "tool audit.*in a shell.*kafkasim init")
	c.expect("run", toolArgs{"scenario": "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\n"}, true, "tool audit")
	c.expect("audit", toolArgs{"paths": []string{"kube/prod"}}, true, "these paths exist: app/, chart/, links/, ")
}

func TestMCPListsTheArgumentsOfARejectedCall(t *testing.T) {
	t.Parallel()
	c := startMCP(t)
	c.expect("audit", toolArgs{"path": ".", "patch": "x"}, true,
		`^Unknown arguments: patch, path\..*command line.*paths \(array of strings\)`)
	c.expect("run", toolArgs{"scenario": toolArgs{"duration": "1 s"}, "runs": "6"}, true,
		`^The argument scenario must have the type string.*runs must have the type integer`)
	c.expect("lookup", nil, true, `^The argument topic is missing`)
	for tool, err := range c.Tools(t.Context(), nil) {
		if err != nil {
			t.Fatal(err)
		}
		for name := range tool.InputSchema.(toolArgs)["properties"].(toolArgs) {
			c.expect(tool.Name, toolArgs{name: toolArgs{}}, true, name+` must have the type \w.* `+name+` \(\w`)
		}
	}
	if _, err := c.CallTool(t.Context(), &mcp.CallToolParams{Name: "simulate"}); err == nil ||
		!strings.Contains(err.Error(), "the tools are audit, lookup, plan, run") {
		t.Errorf("an unknown tool gives %v, want the list of tools", err)
	}
}

func TestMCPValuesNeverBecomeFlags(t *testing.T) {
	t.Parallel()
	c := startMCP(t)
	c.expect("run", toolArgs{"file": "--json=out.json"}, true, "is named --json=out.json")
	c.expect("run", toolArgs{"file": "small.yaml", "set": []string{"--help"}}, true, "--set --help")
	c.expect("audit", toolArgs{"paths": []string{"app", "--patch=out.patch"}}, true, "open --patch=out.patch")
	c.expect("plan", toolArgs{"file": "--write=out.yaml", "cluster": true}, true, "is named --write=out.yaml")
	c.expect("lookup", toolArgs{"topic": "example", "name": "--help"}, true, "is named --help")
}

func TestMCPReadsOnlyBelowItsFolder(t *testing.T) {
	t.Parallel()
	c := startMCP(t)
	const rejected = "outside the server's folder"
	for _, outside := range []string{"../outside", "links/kafka", filepath.Join(c.base, "outside")} {
		c.expect("run", toolArgs{"file": outside + "/producer.properties"}, true, rejected)
		c.expect("audit", toolArgs{"paths": []string{outside}}, true, rejected)
	}
	const file = "links/kafka/producer.properties"
	for _, set := range []string{
		"producers.app.config={file: " + file + "}", "producers.app.rate={shape: trace, file: " + file + "}",
		"cluster={from: " + file + "}", "cluster.hardware=links/kafka/hardware.yaml", "alerts=[" + file + "]",
	} {
		c.expect("run", toolArgs{"file": "small.yaml", "set": []string{set}}, true, rejected)
	}
	inline := strings.Replace(mustReadFile(t, filepath.Join(c.base, "project/small.yaml")), "config: {}",
		"config: {file: app/producer.properties}", 1)
	c.expect("run", toolArgs{"scenario": inline}, false, "acks=1")
	c.expect("run", toolArgs{"file": "pipe"}, true, "give a regular file")
	c.expect("audit", toolArgs{"paths": []string{"app", "links"}, "rate": "10/s", "full": true}, false,
		`links/kafka.*`+rejected)
}

func TestMCPReadsNothingInTheHomeFolder(t *testing.T) {
	t.Parallel()
	c := startMCPIn(t, "outside")
	c.expect("audit", toolArgs{}, true, "in your home folder")
	c.expect("lookup", toolArgs{"topic": "example", "name": "frozen-leader"}, false, "scenario: frozen-leader")
}

func TestToolCallCannotWriteFiles(t *testing.T) {
	t.Parallel()
	cmd := exec.Command("kafkasim", assistant.ChildCommand)
	cmd.Dir = t.TempDir()
	stdin, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	// The check below fails after an error.
	_ = json.NewEncoder(stdin).Encode(assistant.Call{
		Args: []string{"run", "frozen-leader", "--json=out.json"}, Deadline: time.Now().Add(time.Hour),
	})
	output, _ := cmd.CombinedOutput()
	if !strings.Contains(string(output), errReadOnly.Error()) || len(describeFiles(t, cmd.Dir)) != 1 {
		t.Errorf("got %s and the files %v, want a rejection", output, describeFiles(t, cmd.Dir))
	}
}

// slowRun would take minutes.
func slowRun() toolArgs { return toolArgs{"file": "frozen-leader", "runs": 10000} }

func TestMCPStopsAtTheTimeLimit(t *testing.T) {
	t.Parallel()
	startMCP(t, "--max-time=1ms").expect("run", slowRun(), true, "time limit of 1ms; use fewer runs")
}

// TestMCPReturnsTheRunsThatFinishInTime raises the limit until a run finishes, because that depends
// on the machine's load.
func TestMCPReturnsTheRunsThatFinishInTime(t *testing.T) {
	t.Parallel()
	var text string
	for _, limit := range []string{"500ms", "2s", "8s"} {
		r, err := startMCP(t, "--max-time="+limit).CallTool(t.Context(), &mcp.CallToolParams{
			Name: "run", Arguments: slowRun(),
		})
		if err != nil {
			t.Fatal(err)
		}
		text = r.Content[0].(*mcp.TextContent).Text
		if !r.IsError {
			break
		}
	}
	if !strings.HasPrefix(text, "Incomplete result") || !strings.Contains(text, "frozen-leader") {
		t.Errorf("got %s, want an incomplete result", text)
	}
}

// TestMCPCancellationFreesTheServer cancels as many calls as may run at a time. If they kept running, the next call
// would wait for them.
func TestMCPCancellationFreesTheServer(t *testing.T) {
	t.Parallel()
	c := startMCP(t, "--max-time=1h")
	for range 2 {
		ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
		_, err := c.CallTool(ctx, &mcp.CallToolParams{Name: "run", Arguments: slowRun()})
		if !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("the call returned %v, want it canceled", err)
		}
		cancel()
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if r, err := c.CallTool(ctx,
		&mcp.CallToolParams{Name: "run", Arguments: toolArgs{"file": "small.yaml"}}); err != nil || r.IsError {
		t.Errorf("the next call returned %v, %v", r, err)
	}
}
