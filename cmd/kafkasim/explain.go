package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/reports/replay"
	"github.com/kafkasim/kafkasim/reports/trace"
)

// followOptions are the flags of `kafkasim run` that look into one replication.
type followOptions struct {
	trace       string // file, or ""
	explain     string // what, or ""
	replication int    // from 1; 0: the first in which it happened
}

// flags adds them to a command.
func (o *followOptions) flags(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&o.trace, "trace", "", "write what happens in one run to `FILE`, for ui.perfetto.dev or chrome://tracing")
	flags.StringVar(&o.explain, "explain", "", "explain step by step how the first record was lost or duplicated, the longest stall, lag, and autoscalers;\n"+
		"`WHAT` names what, as in --explain=lost.buffer or --explain=all")
	flags.Lookup("explain").NoOptDefVal = replay.First
	flags.IntVar(&o.replication, "replication", 0, "look into this one with --trace and --explain, a `NUMBER` from 1, instead of the first in which it happened")
}

// wanted says whether anything is to be looked into.
func (o *followOptions) wanted() bool { return o.trace != "" || o.explain != "" }

// check refuses what makes no sense, before anything runs.
func (o *followOptions) check(names []string, json string) error {
	switch {
	case o.trace != "" && len(names) > 1:
		return usage(errors.New("--trace holds one run of one scenario; run them one at a time"))
	case o.explain != "" && json == "-":
		return usage(errors.New("--json - leaves no room for --explain on stdout; write the JSON to a file"))
	case o.trace == "-":
		return usage(errors.New("--trace - : a trace goes to a file, as in --trace run.trace.json"))
	case o.replication != 0 && !o.wanted():
		return usage(errors.New("--run says which one --trace or --explain looks into; neither is asked for"))
	case o.replication < 0:
		return usage(fmt.Errorf("--run %d: they are counted from 1", o.replication))
	}
	for _, name := range names {
		isNone := replay.Request{Metrics: name}.Validate()
		if _, missing := os.Stat(name); isNone == nil && missing != nil && o.explain == replay.First {
			return usage(fmt.Errorf("%s is what --explain can tell of, and no scenario; write --explain=%s", name, name))
		}
	}
	return usage(o.request().Validate())
}

func (o *followOptions) request() replay.Request {
	return replay.Request{Metrics: o.explain, Run: o.replication}
}

// follow prints the explanation for --explain, and writes the trace for --trace if file is not nil.
func (s *session) follow(ctx context.Context, replayer *replay.Replayer, o *runOptions, file *file) error {
	if o.follow.explain != "" {
		text, err := replayer.Explain(ctx, o.follow.request(), s.width())
		if err != nil {
			return err
		}
		if err := s.print(text); err != nil {
			return err
		}
	}
	if file == nil {
		return nil
	}
	events, err := replayer.EventLog(ctx, o.follow.request())
	if err != nil || events == nil {
		return err
	}
	return s.writeTrace(events, file, o.quiet)
}

// writeTrace writes a trace to its file, and says what it holds.
func (s *session) writeTrace(followed *eventlog.Story, file *file, quiet bool) error {
	var text bytes.Buffer
	events, err := trace.Write(&text, followed)
	if err != nil {
		return err
	}
	if err := file.commit(text.Bytes()); err != nil {
		return err
	}
	if !quiet {
		s.say("trace of run %d: %s events, %s in %s; open it at ui.perfetto.dev", followed.Replication+1,
			result.Number(float64(events)), result.Quantity(float64(text.Len()), "bytes"), file.name)
		if followed.Limited {
			s.say("the run had more events than were written down: the trace lacks the traffic of its end")
		}
	}
	return nil
}
