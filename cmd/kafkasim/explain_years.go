package main

import (
	"bytes"
	"context"
	"fmt"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
)

// followYears looks, for each group of metrics, into an incident of the kind that costs most of it.
func (s *session) followYears(ctx context.Context, l *looker, file *file) error {
	groups, err := l.run.follow.subjects()
	if err != nil {
		return err
	}
	if len(groups) == 0 { // a trace alone
		groups = [][]string{explain.Losses()}
	}
	var text bytes.Buffer
	var first *eventlog.Story
	var missing [][]string
	for _, group := range groups {
		metric := explain.Dearest(l.set, group)
		if metric == "" {
			missing = append(missing, group)
			continue
		}
		told, cause, err := l.study.Follow(ctx, metric)
		switch {
		case err != nil:
			return err
		case told == nil:
			missing = append(missing, group)
			continue
		case first == nil:
			first = told
		}
		if err := s.tellReplay(&text, told, cause, metric); err != nil {
			return err
		}
	}
	if l.run.follow.explain != "" {
		tellMissing(&text, missing, 0, l.set)
		if err := s.print(text.Bytes()); err != nil {
			return err
		}
	}
	if file == nil || first == nil {
		return nil
	}
	return s.writeTrace(first, file, l.run.quiet)
}

func (s *session) tellReplay(text *bytes.Buffer, told *eventlog.Story, cause models.Cause, metric string) error {
	fmt.Fprintf(text, "\n%s, most of it where %s:\none of %s such incidents a run\n", metric, cause.Words, result.Number(cause.Often))
	telling, found := explain.Tell(told, metric)
	if !found {
		_, err := fmt.Fprintln(text, "Nothing of the kind happened in it: that takes more hours, or more luck.")
		return err
	}
	return explain.Write(text, &telling, s.width())
}
