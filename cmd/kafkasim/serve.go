package main

import (
	"context"
	"fmt"
	"math"
	"net"
	"os/exec"
	"runtime"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/cmd/internal/playground"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

type serveOptions struct {
	port      int
	noOpen    bool
	timeLimit time.Duration
}

func (s *session) serveCommand() *cobra.Command {
	var o serveOptions
	cmd := &cobra.Command{
		Use:   "serve [FILE|NAME]",
		Short: "Open a playground in the browser",
		Long: "Start a local playground, where you can change settings, break brokers and replay the result. " +
			"Without a scenario, it opens a guided tour.\n\n" +
			"The first line of stdout is the address, which contains a random access token. The server listens " +
			"only on 127.0.0.1 and never changes your files. Press Ctrl+C to stop it.",
		Example: "  kafkasim serve\n  kafkasim serve mine.yaml --port 8080 --no-open",
		Args:    argCountBetween(0, 1),
		RunE:    func(cmd *cobra.Command, args []string) error { return s.serve(cmd.Context(), args, o) },
	}
	cmd.Flags().IntVar(&o.port, "port", 0, "listen on port `N` (default: any free port)")
	cmd.Flags().BoolVar(&o.noOpen, "no-open", false, "do not open the browser")
	cmd.Flags().DurationVar(&o.timeLimit, "max-time", 5*time.Minute, "stop a simulation after `DURATION`")
	return cmd
}

func (s *session) serve(ctx context.Context, names []string, o serveOptions) error {
	if o.port < 0 || o.port > math.MaxUint16 {
		return usageErrorf("--port %d is out of range; use 1 to 65535", o.port)
	}
	if err := checkTimeLimit(o.timeLimit); err != nil {
		return err
	}
	config := playground.Config{
		Simulate: s.simulate.WithAlerts(loadAlerts), Watch: s.watchMemory, TimeLimit: o.timeLimit,
	}
	config.Parse = func(name string, source []byte, read parse.ReadFile) (*scenario.Spec, []scenario.Problem) {
		return scenarioText{name: name, source: source, readFile: read}.parse()
	}
	texts, err := s.readScenarioTexts(names, nil)
	if err == nil {
		_, err = s.parseScenarios(texts, scenarioText.parse)
	}
	if err != nil {
		return err
	}
	if len(texts) > 0 {
		config.Name = texts[0].name
		config.Source = texts[0].source
		config.ReadFile = texts[0].readFile
	}
	listener, err := net.Listen("tcp", "127.0.0.1:"+strconv.Itoa(o.port))
	if err != nil {
		return fmt.Errorf("cannot start the playground: %w; choose another --port, or omit it", err)
	}
	defer func() { _ = listener.Close() }() // Serve may have closed it already.
	s.interruptPolicy.Store(awaitNormalEnd)
	server := playground.New(config)
	url := server.URL(listener.Addr())
	if _, err := fmt.Fprintln(s.stdout, url); err != nil {
		return err
	}
	s.logf("The playground is running at the address above. Press Ctrl+C to stop it.")
	if !o.noOpen {
		go s.openBrowser(url)
	}
	return server.Serve(ctx, listener)
}

// checkTimeLimit returns a usage error if the --max-time of a server is not positive.
func checkTimeLimit(limit time.Duration) error {
	if limit <= 0 {
		return usageErrorf("--max-time %s is out of range; use a duration such as 10m", limit)
	}
	return nil
}

// openBrowser opens url in the default browser. It may block until the browser exits.
func (s *session) openBrowser(url string) {
	cmd := exec.Command("xdg-open", url)
	switch runtime.GOOS {
	case "darwin":
		cmd = exec.Command("open", url)
	case "windows":
		cmd = exec.Command("rundll32", "url.dll,FileProtocolHandler", url)
	}
	if cmd.Run() != nil {
		s.logf("Could not open a browser. Paste the address into one.")
	}
}
