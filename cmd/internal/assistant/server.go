// Package assistant serves kafkasim's commands to coding assistants, over the Model Context Protocol.
//
// Each tool call becomes a command line, which a child process of this executable runs. A process can be stopped at any
// point, returns its memory when it ends, and cannot crash the server or write to the protocol's stream.
package assistant

import (
	"context"
	_ "embed" // for Skill
	"encoding/json"
	"io"
	"reflect"
	"time"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/kafkasim/kafkasim/sim/regex"
)

// Skill is the skill file, which explains when to use kafkasim and how to write a scenario.
//
//go:embed SKILL.md
var Skill string

const instructions = "kafkasim predicts what an Apache Kafka cluster loses, how long it stalls and lags, " +
	"and what it costs. " +
	"Use it instead of answering such questions from memory. Before you write a scenario, " +
	"call lookup with the topic guide. " +
	"Results mention command-line flags: pass --set PATH=VALUE as an item of set, " +
	"and other flags as the argument of the same name. " +
	"The commands list, show, schema and metrics correspond to lookup. " +
	"Other commands and flags are available only on the command line."

// maxConcurrentSimulations limits memory use. A single command already uses all cores.
const maxConcurrentSimulations = 2

// Config holds what the server needs from the program.
type Config struct {
	Version   string
	TimeLimit time.Duration // for one call, including the time that it waits for others
	Home      string        // the user's home folder, which a child cannot find without the server's environment
	// ChildEnvironment has the only variables of the server that a child gets, as NAME=VALUE.
	ChildEnvironment []string
	// IsResult reports whether a command that ends with an exit code has answered, even if an objective has failed.
	IsResult func(exitCode int) bool
}

type server struct {
	Config
	slots chan struct{} // holds one element for each running simulation

	argumentsByTool map[string][]argument
}

// Serve answers the requests on stdin until stdin ends or ctx is canceled.
func Serve(ctx context.Context, config Config, stdin io.Reader, stdout io.Writer) error {
	s := &server{
		Config: config, slots: make(chan struct{}, maxConcurrentSimulations), argumentsByTool: map[string][]argument{},
	}
	m := mcp.NewServer(&mcp.Implementation{Name: "kafkasim", Version: config.Version},
		&mcp.ServerOptions{Instructions: instructions})
	m.AddReceivingMiddleware(publishSingleTypes, s.explainRejections, func(next mcp.MethodHandler) mcp.MethodHandler {
		return func(callCtx context.Context, method string, request mcp.Request) (mcp.Result, error) {
			callCtx, cancel := context.WithTimeoutCause(callCtx, config.TimeLimit, errTimeLimit)
			defer cancel()
			defer context.AfterFunc(ctx, cancel)() // At shutdown, the SDK waits for calls without canceling them.
			return next(callCtx, method, request)
		}
	})
	addTool(s, m, "run", runDescription, s.run)
	addTool(s, m, "audit", auditDescription, s.audit)
	addTool(s, m, "plan", planDescription, s.plan)
	addTool(s, m, "lookup", lookupDescription, s.lookup)
	err := m.Run(ctx, &mcp.IOTransport{Reader: io.NopCloser(stdin), Writer: nopCloser{stdout}})
	if ctx.Err() == nil {
		return err
	}
	return nil
}

var nullableTypeRegex = regex.Lazy(`\["null",("\w+")\]`)

// publishSingleTypes removes null from the types of the listed arguments, because hosts that use Gemini reject a list
// of types. A call may still pass null.
func publishSingleTypes(next mcp.MethodHandler) mcp.MethodHandler {
	return func(ctx context.Context, method string, request mcp.Request) (mcp.Result, error) {
		result, err := next(ctx, method, request)
		list, isList := result.(*mcp.ListToolsResult)
		if err != nil || !isList {
			return result, err
		}
		for i, tool := range list.Tools {
			schema, err := json.Marshal(tool.InputSchema)
			if err != nil {
				return nil, err
			}
			published := *tool
			published.InputSchema = json.RawMessage(nullableTypeRegex().ReplaceAll(schema, []byte("$1")))
			list.Tools[i] = &published
		}
		return list, nil
	}
}

type nopCloser struct{ io.Writer }

// Close does nothing.
func (nopCloser) Close() error { return nil }

// addTool adds a read-only tool that returns text. The SDK derives the input schema from Input. An error of handle
// becomes text, so a result has a Go error only if the SDK has rejected the arguments.
func addTool[Input any](
	s *server,
	m *mcp.Server,
	name, description string,
	handle func(context.Context, Input) (string, error),
) {
	s.argumentsByTool[name] = argumentsOf(reflect.TypeFor[Input]())
	annotations := &mcp.ToolAnnotations{ReadOnlyHint: true, IdempotentHint: true, OpenWorldHint: new(false)}
	mcp.AddTool(m, &mcp.Tool{Name: name, Description: description, Annotations: annotations},
		func(ctx context.Context, _ *mcp.CallToolRequest, in Input) (*mcp.CallToolResult, any, error) {
			text, err := handle(ctx, in)
			if err != nil {
				text = err.Error()
			}
			return textResult(text, err != nil), nil, nil
		})
}

func textResult(text string, isError bool) *mcp.CallToolResult {
	return &mcp.CallToolResult{Content: []mcp.Content{&mcp.TextContent{Text: text}}, IsError: isError}
}
