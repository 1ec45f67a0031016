package fixes

import (
	"testing"

	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

func TestOnlyInvalidTargetsAreDropped(t *testing.T) {
	t.Parallel()
	const topics, invalid = 100, 3
	spec, problems := parse.Scenario("wide.yaml", []byte(`{scenario: wide, duration: 1 min, cluster: {brokers: 3},
topics: [{name: t-*, count: 100, partitions: 1, replication_factor: 1}]}`), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	c := &candidate{setting: &setting{key: "partitions"}, variants: map[int]*variant{}}
	for i := range topics {
		c.changes = append(c.changes, change{
			row: c.setting, target: topicTarget(spec, i), values: []value{{number: 2}},
		})
	}
	c.changes[invalid].values[0].number = -1
	if !c.prepare(&variant{spec: spec}) || len(c.changes) != topics-1 {
		t.Errorf("%d targets are left, want %d", len(c.changes), topics-1)
	}
}

func TestCandidateThatIsOutOfBudgetCountsAsUntried(t *testing.T) {
	t.Parallel()
	spec, problems := parse.Scenario("two.yaml", []byte(`{scenario: two, duration: 1 min, cluster: {brokers: 3},
topics: [{name: t-*, count: 2, partitions: 1, replication_factor: 1}]}`), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	exhausted := &rerun.Rerunner{}
	for _, tc := range []struct {
		rerunner        *rerun.Rerunner
		topics, untried int
		partitions      float64
	}{{exhausted, 1, 1, 2}, {exhausted, 2, 1, 2}, {nil, 1, 0, -1}, {nil, 2, 0, -1}} {
		c := &candidate{setting: &setting{key: "partitions"}, variants: map[int]*variant{}}
		for i := range tc.topics {
			c.changes = append(c.changes, change{
				row: c.setting, target: topicTarget(spec, i), values: []value{{number: tc.partitions}},
			})
		}
		r := &round{
			from: &variant{spec: spec, rerunner: tc.rerunner}, candidates: []*candidate{c}, probed: map[string]bool{},
		}
		if r.admit(t.Context(), c) || !c.isSpent {
			t.Errorf("%+v: the candidate was not given up", tc)
		}
		if tried, untried := r.describeTried(); tried != nil || untried != tc.untried {
			t.Errorf("%+v: got %v and %d untried changes", tc, tried, untried)
		}
	}
}
