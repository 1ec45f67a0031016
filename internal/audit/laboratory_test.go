package audit

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

func setupWithAcksOne(t *testing.T) *Setup {
	t.Helper()
	setup := &Setup{}
	if err := setup.parse([]byte(`scenario: weak
duration: 1 min
cluster: {brokers: 3, controllers: 3}
topics: [{name: orders, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: shop, topic: orders, rate: 50/s, record_size: 1 KiB, config: {acks: 1}}]
`), nil); err != nil {
		t.Fatal(err)
	}
	return setup
}

func TestFindingIsListedIfItCannotBeSimulated(t *testing.T) {
	t.Parallel()
	broken := errors.New("the model is broken")
	r := must(Run(t.Context(), setupWithAcksOne(t), func(context.Context, string, *scenario.Spec) (*result.Set, error) {
		return nil, broken
	}))(t)
	if len(r.Findings) != 1 || !strings.Contains(r.Findings[0].Evidence, broken.Error()) ||
		!strings.HasSuffix(r.Findings[0].Fix, untestedFix) {
		t.Errorf("got %+v, want one finding with the error and an untested fix", r.Findings)
	}
	if len(r.Failures) > 0 ||
		!slices.ContainsFunc(r.Undecided, func(text string) bool { return strings.Contains(text, broken.Error()) }) {
		t.Errorf("got the failures %v and the unknowns %q, want only the error", r.Failures, r.Undecided)
	}
}

func TestFixNeedsAGain(t *testing.T) {
	t.Parallel()
	const lostBefore = 100
	for lostAfter, wantsGain := range map[float64]bool{0: true, 50: true, 95: false, 200: false} {
		setup := setupWithAcksOne(t)
		lab := laboratory{setup: setup, sims: newSimulations(nil, false)}
		lab.sims.simulate = func(_ context.Context, _ string, spec *scenario.Spec) (*result.Set, error) {
			lost := lostAfter
			if spec.Producers[0].Config.Acks != scenario.AcksAll {
				lost = lostBefore
			}
			return &result.Set{Metrics: []result.Metric{{Name: metricname.RecordsLostAcked, Mean: lost}}}, nil
		}
		f := &inspect(setup).findings[0]
		lab.test(t.Context(), f)
		if f.hasNoGain == wantsGain || (f.Fix != "") != wantsGain {
			t.Errorf("with %g lost records after the fix: got %q", lostAfter, f.Fix)
		}
	}
}
