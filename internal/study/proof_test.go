package study_test

import (
	"testing"

	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

const clusterWithoutELR = `
scenario: no-elr
duration: 90 s
runs: 2
cluster: {brokers: 3, controllers: 3, zones: [a, b, c], kafka: 3.9, hardware: m7g.large}
topics: [{name: orders, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: shop, topic: orders, rate: 20/s, record_size: 1 KiB, config: {acks: all}}]
faults: [{at: 20 s, kind: zone_loss, target: zone a, duration: 30 s}]
objectives: [records.lost.acked == 0]
`

// Without eligible leader replicas, a loss needs an ISR of one replica. One lost zone leaves two.
func TestSingleOutageIsProvenWithoutELR(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, flag string
		isProven   bool
	}{
		{"one zone", "seed=1", true},
		{"an ISR of one is allowed", "topics.orders.config.min.insync.replicas=1", false},
		{"the ISR falls below the minimum", "topics.orders.replication_factor=2", false},
		{"a further fault", "faults=[{at: 20 s, kind: zone_loss, target: zone a, duration: 30 s}, " +
			"{at: 5 s, kind: partition, between: [[broker 1], [other brokers]], duration: 20 s}]", false},
	} {
		overrides, err := parse.OverrideFlags([]string{c.flag})
		if err != nil {
			t.Fatal(err)
		}
		spec, problems := parse.Scenario("no-elr", []byte(clusterWithoutELR), parse.Options{Overrides: overrides})
		if len(problems) > 0 {
			t.Fatal(problems)
		}

		for _, model := range []string{modelname.Batch, modelname.Flow} {
			options := study.Options{Skip: study.Steps{study.Windows: true}, Model: models.Options{Plane: model}}
			r, err := study.Judge(t.Context(), spec, options)
			if err != nil {
				t.Fatal(err)
			}

			o := r.Set.Objectives[0]
			bound := r.Set.MaxOrZero(metricname.LossBoundAcked)
			isProven := o.Verdict == result.Pass && o.Basis == result.ByProof
			if isProven != c.isProven || (bound == 0) != c.isProven {
				t.Errorf("%s, %s model: %v (%s), with a bound of %v", c.name, model, o.Verdict, o.Words, bound)
			}
		}
	}
}

// The flow model assumes that the followers of an overloaded broker stay in the ISR, which proves nothing.
func TestOverloadKeepsTheLossBound(t *testing.T) {
	t.Parallel()
	overload := []scenario.Override{{Path: "producers.shop.rate", Value: "500000/s"}}
	spec, problems := parse.Scenario("no-elr", []byte(clusterWithoutELR), parse.Options{Overrides: overload})
	if len(problems) > 0 {
		t.Fatal(problems)
	}

	set, err := models.RerunCountsOnly(t.Context(), spec, models.Options{Plane: modelname.Flow}, 0)
	if err != nil {
		t.Fatal(err)
	}
	if bound := set.MaxOrZero(metricname.LossBoundAcked); !(bound > 0) {
		t.Errorf("the bound is %v", bound)
	}
}
