package main

import (
	"cmp"
	"context"
	"io"
	"runtime/debug"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/cmd/internal/assistant"
	"github.com/kafkasim/kafkasim/cmd/internal/diskcache"
	"github.com/kafkasim/kafkasim/internal/scanner/draft"
	"github.com/kafkasim/kafkasim/internal/scanner/folder"
	"github.com/kafkasim/kafkasim/scenarios"
)

// defaultToolTimeLimit ends a call before the 60 s after which many clients give up.
const defaultToolTimeLimit = 55 * time.Second

func (s *session) mcpCommand() *cobra.Command {
	config := assistant.Config{Version: kafkasim.Version, IsResult: func(code int) bool {
		return code == exitOK || code == exitInconclusive || code == exitObjectiveFailed
	}}
	var printsSkill bool
	cmd := &cobra.Command{
		Use:   "mcp",
		Short: "Offer run, audit and plan to a coding assistant",
		Long: "Serve the Model Context Protocol on stdin and stdout. A coding assistant starts this command, " +
			"and can then " +
			"call the tools run, audit, plan and lookup.\n\n" +
			"The server reads only below the folder in which it was started. " +
			"It writes only to kafkasim's cache, and makes no network connections.",
		Example: "  kafkasim mcp --max-time 5m\n  kafkasim mcp --skill > SKILL.md",
		Args:    argCountBetween(0, 0),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if printsSkill {
				_, err := io.WriteString(s.stdout, assistant.Skill)
				return err
			}
			if err := checkTimeLimit(config.TimeLimit); err != nil {
				return err
			}
			if _, isTerminal := terminalWidth(s.stdout.dest); isTerminal {
				s.logWrapped(
					"", "Waiting for an MCP client on stdin. Add this command to your assistant's MCP servers. "+
						"Press Ctrl+C to stop it.",
				)
			}
			config.Home = s.getenv("HOME")
			config.ChildEnvironment = []string{diskcache.Variable + "=" + cmp.Or(s.cacheFolder, diskcache.Off)}
			s.interruptPolicy.Store(awaitNormalEnd)
			return assistant.Serve(cmd.Context(), config, s.stdin, s.stdout)
		},
	}
	cmd.Flags().DurationVar(&config.TimeLimit, "max-time", defaultToolTimeLimit, "stop a tool call after `DURATION`")
	cmd.Flags().BoolVar(&printsSkill, "skill", false, "print the skill file for assistants, and exit")
	return cmd
}

// mcpCallCommand returns the hidden command with which `kafkasim mcp` runs each tool call.
func (s *session) mcpCallCommand() *cobra.Command {
	return &cobra.Command{
		Use:    assistant.ChildCommand,
		Hidden: true,
		Args:   argCountBetween(0, 0),
		RunE:   func(cmd *cobra.Command, _ []string) error { return s.executeToolCall(cmd.Context()) },
	}
}

// executeToolCall runs the command line on stdin. Apart from the cache, the command can write no file, and
// reads only below the working directory.
func (s *session) executeToolCall(ctx context.Context) error {
	debug.SetTraceback("single") // A crash must not write a core file.
	ctx, call, err := assistant.ReadCall(ctx, s.stdin)
	if err != nil {
		return err
	}
	if s.files.root, err = folder.OpenWorkingDirectory(call.Home); err != nil {
		return err
	}
	s.toolScenario = []byte(call.Scenario)
	done := make(chan int, 1)
	go func() { done <- s.execute(ctx, call.Args) }()
	for canceled, abandoned := ctx.Done(), (<-chan time.Time)(nil); ; {
		select {
		case code := <-done:
			return silentExitError(code)
		case <-canceled:
			canceled = nil
			abandoned = time.After(interruptGracePeriod)
		case <-abandoned: // The server may be gone, so this process cannot rely on being killed.
			return silentExitError(exitInterrupted)
		}
	}
}

// checkToolScenario rejects a tool's argument scenario if it is a name or a manifest instead of the text of a scenario.
func (s *session) checkToolScenario() error {
	name := strings.TrimSpace(string(s.toolScenario))
	_, isBuiltIn := scenarios.ByName(name)
	if _, err := s.files.root.Stat(name); isBuiltIn || err == nil {
		return usageErrorf(`the argument scenario takes YAML text; pass a built-in name or a path as {"file": %q}`,
			name)
	}
	if draft.IsManifest(s.toolScenario) {
		return usageErrorf("the text is a cluster configuration, not a scenario; " +
			"pass its file to the tool audit, " +
			"or write a scenario with its values (lookup with the topic guide shows how)")
	}
	return nil
}

// toolAlternativeToInit returns the words that precede advice to run `kafkasim init`, which is not a
// tool. They are empty on the command line.
func (s *session) toolAlternativeToInit() string {
	if s.toolScenario == nil {
		return ""
	}
	return "pass it to the tool audit in paths, write a scenario with its values (lookup with the topic guide shows " +
		"how), or in a shell "
}
