package main

import (
	"context"
	"io"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// The recommendation covers only the finished options, so the report itself must say that it is partial.
func TestInterruptedComparisonIsMarkedAsPartial(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	p := program{
		getenv: func(string) string { return "" },
		simulate: func(ctx context.Context, spec *scenario.Spec, o models.Options) (*result.Set, error) {
			if spec.Groups[0].Members == 3 {
				cancel()
				return nil, context.Canceled
			}
			return models.Simulate(ctx, spec, o)
		},
	}
	const source = `{scenario: s, duration: 2 s, cluster: {brokers: 3}, topics: [{name: t, partitions: 3, replication_factor: 3}],
  producers: [{name: p, topic: t, rate: 10/s, record_size: 1 KB}], consumers: [{group: g, topics: [t], members: 1, processing: {time: 1 ms}}]}`
	var stdout strings.Builder
	code := p.run(ctx,
		[]string{"compare", "-", "--vary", "consumers.g.members=1,2,3", "--runs", "2", "--markdown", "-"},
		strings.NewReader(source), &stdout, io.Discard)
	if code != exitInterrupted {
		t.Errorf("exit code %d:\n%s", code, &stdout)
	}
	messages.Check(t, "opening", leadingLines(stdout.String(), 3))
}
