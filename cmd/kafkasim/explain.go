package main

import (
	"bytes"
	"context"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/internal/scanner/folder"
	"github.com/kafkasim/kafkasim/internal/study/replay"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/reports/trace"
	"github.com/kafkasim/kafkasim/sim/format"
)

// replayOptions holds the flags of `kafkasim run` that replay one replication in detail: --trace,
// --explain and --run.
type replayOptions struct {
	tracePath        string // output file for --trace; "" if no trace is requested
	metricsToExplain string // value of --explain; "" if the flag is not set
	runNumber        int    // counted from 1; 0 selects the run with the longest wait or the first loss
}

// addFlags registers --trace, --explain and --run on cmd.
func (o *replayOptions) addFlags(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&o.tracePath, "trace", "",
		"write a trace of one run to `FILE`, for ui.perfetto.dev or chrome://tracing")
	flags.StringVar(&o.metricsToExplain, "explain", "",
		"show a timeline of what went wrong; to choose the problem, name a `METRIC`, as in "+
			"--explain=lost.buffer, --explain=autoscaler or --explain=all")
	flags.Lookup("explain").NoOptDefVal = replay.SelectWorstMetrics
	flags.IntVar(&o.runNumber, "run",
		0, "use run `N` (counted from 1) for --trace and --explain instead of the run with the longest wait or the "+
			"first loss")
}

// isRequested reports whether --trace or --explain was given.
func (o *replayOptions) isRequested() bool { return o.tracePath != "" || o.metricsToExplain != "" }

// validate returns a usage error if the replay flags conflict with each other, the scenario names
// or the output formats.
func (o *replayOptions) validate(disk *folder.Root, names []string, formats formatPaths) error {
	switch {
	case o.metricsToExplain != "" && formats.jsonPath == "-":
		return usageErrorf("--explain and --json - cannot both write to stdout; use --json FILE")
	case o.metricsToExplain != "" && formats.markdownPath == "-":
		return usageErrorf("--explain and --markdown - cannot both write to stdout; use --markdown FILE")
	case o.tracePath == "-":
		return usageErrorf("--trace cannot write to stdout; use a file, as in --trace run.trace.json")
	case o.runNumber != 0 && !o.isRequested():
		return usageErrorf("--run selects a run for --trace or --explain; add one of them, " +
			"or use --runs to set the number of runs")
	case o.runNumber < 0:
		return usageErrorf("--run %d is out of range; runs are numbered from 1", o.runNumber)
	}
	for _, name := range names {
		topicErr := replay.ExplainRequest{MetricNames: name}.Validate()
		_, statErr := disk.Stat(name)
		if topicErr == nil && statErr != nil && o.metricsToExplain == replay.SelectWorstMetrics {
			return usageErrorf("%s is a value for --explain, not a scenario; use --explain=%s", name, name)
		}
	}
	return usageError(o.replayRequest().Validate())
}

func (o *replayOptions) replayRequest() replay.ExplainRequest {
	return replay.ExplainRequest{MetricNames: o.metricsToExplain, RunNumber: o.runNumber}
}

func (s *session) explainAndTrace(ctx context.Context, replayer *replay.Replayer, o *runOptions) error {
	if o.replayFlags.metricsToExplain != "" {
		entries, err := replayer.Timelines(ctx, o.replayFlags.replayRequest())
		if err != nil {
			return err
		}
		if err := s.print(render.ExplanationText(s.outputWidth(), entries...)); err != nil {
			return err
		}
	}
	if o.replayFlags.tracePath == "" {
		return nil
	}
	events, err := replayer.EventLogForTrace(ctx, o.replayFlags.replayRequest())
	if err != nil || events == nil {
		return err
	}
	return s.writeTrace(events, o.replayFlags.tracePath, o.quiet)
}

// writeTrace writes eventLog as a Perfetto trace. Unless quiet is set, it reports the
// number of events and the size.
func (s *session) writeTrace(eventLog *eventlog.Log, path string, quiet bool) error {
	var text bytes.Buffer
	events, err := trace.Write(&text, eventLog)
	if err != nil {
		return err
	}
	if err := s.writeBytes(path, text.Bytes()); err != nil {
		return err
	}
	if !quiet {
		s.logf("trace of run %d: %s events, %s in %s; open it at ui.perfetto.dev", eventLog.RunIndex+1,
			format.Number(float64(events)), format.Bytes(float64(text.Len())), path)
		if eventLog.Incomplete {
			s.logf("the trace is incomplete: the run exceeded the event limit, so the traffic at its end is missing")
		}
	}
	return nil
}
