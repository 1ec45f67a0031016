package objectives_test

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// shop has a producer for orders, whose readers are billing, and one for views, which nobody
// reads. Nobody writes to invoices, which billing-2 reads.
func shop(acks scenario.Acks, faults ...scenario.Fault) *scenario.Spec {
	topic := func(name string) scenario.Topic {
		return scenario.Topic{Name: name, ReplicationFactor: 3, Config: scenario.TopicConfig{MinInsyncReplicas: 2}}
	}
	writes := func(name string, topic int) scenario.Producer {
		return scenario.Producer{Name: name, Topic: topic, Config: scenario.ProducerConfig{Acks: acks}}
	}
	return &scenario.Spec{
		Clusters:  []scenario.Cluster{{Brokers: make([]scenario.Broker, 3), ELR: true}},
		Topics:    []scenario.Topic{topic("orders"), topic("views"), topic("invoices")},
		Producers: []scenario.Producer{writes("checkout", 0), writes("web", 1)},
		Groups:    []scenario.Group{{Name: "billing", Topics: []int{0}}, {Name: "billing-2", Topics: []int{2}}},
		Faults:    faults,
	}
}

// sales are runs of the shop in which nothing goes wrong: checkout and web offer so many
// records, and the faults can have cost so many.
func sales(n int, checkout, web, bound float64) []*resulttest.Run {
	runs := make([]*resulttest.Run, n)
	for i := range runs {
		r := resulttest.NewRun().Count("delivered", checkout+web).Count("acked", checkout+web).
			Value("records.generated{producer=checkout}", checkout).Value("records.generated{producer=web}", web).
			Value("loss.bound.acked", bound).Value("produce.stall", 0).Ratio("produce.availability{topic=invoices}", 60, 60)
		for _, label := range []string{"{topic=orders}", "{topic=views}", "{topic=invoices}", "{producer=checkout}"} {
			r.Value("records.lost.acked"+label, 0).Value("loss.bound.acked"+label, bound).Value("records.lost.retention"+label, 0)
		}
		for _, label := range []string{"", "{group=billing}", "{group=billing-2}"} {
			r.Distribution("lag.time"+label, 0, 0)
		}
		runs[i] = r
	}
	return runs
}

// judged are the verdicts of objectives on runs of a scenario.
func judged(t *testing.T, origin result.Origin, spec *scenario.Spec, runs []*resulttest.Run, list ...scenario.Objective) []result.ObjectiveResult {
	t.Helper()
	h := resulttest.Header()
	h.Origin = origin
	spec.Objectives = list
	return objectives.Judge(resulttest.Set(t, h, runs...), spec)
}

func TestWithoutRecordsThereIsNoVerdict(t *testing.T) {
	t.Parallel()
	greatest := scenario.AggregateMax
	for _, c := range []struct {
		name          string
		checkout, web float64
		objective     scenario.Objective
		words         string // "": there is something to judge
	}{
		{"both write", 9, 9, plain("records.lost.acked", equal, 0), ""},
		{"nobody writes", 0, 0, plain("records.lost.acked", equal, 0), "no record was written"},
		{"nobody writes: a stall", 0, 0, aggregate(greatest, "produce.stall", less, 9), "no record was written"},
		{"nobody writes, and that is what is asked", 0, 0, plain("records.generated", equal, 0), ""},
		{"one of two writes", 9, 0, plain("records.lost.acked", equal, 0), ""},
		{"a topic", 9, 0, plain("records.lost.acked{topic=orders}", equal, 0), ""},
		{"the other one", 9, 0, plain("records.lost.acked{topic=views}", equal, 0), "no record was written to topic views"},
		{"a topic without a producer", 9, 9, plain("produce.availability{topic=invoices}", more, 0.9), "no record was written to topic invoices"},
		{"a producer that writes nothing", 0, 9, plain("records.lost.acked{producer=checkout}", equal, 0), "producer checkout wrote no record"},
		{"a group", 9, 9, aggregate(greatest, "lag.time{group=billing}", less, 1), ""},
		{"a group of a topic without records", 9, 9, aggregate(greatest, "lag.time{group=billing-2}", less, 1), "no record was written that group billing-2 reads"},
		{"all groups, of which one reads", 9, 0, aggregate(greatest, "lag.time", less, 1), ""},
		{"all groups, and none reads", 0, 9, aggregate(greatest, "lag.time", less, 1), "no record was written that a group reads"},
		{"what nobody reads is not deleted too early", 9, 9, plain("records.lost.retention{topic=views}", equal, 0), "no record was written that a group reads"},
	} {
		got := judged(t, result.Simulated, shop(scenario.AcksAll), sales(30, c.checkout, c.web, 5), c.objective)[0]
		if (got.Verdict == result.NoData) != (c.words != "") || !strings.Contains(got.Words, c.words) {
			t.Errorf("%s: %v: %s; want %q", c.name, got.Verdict, got.Words, c.words)
		}
	}
}

// A loss that is never acknowledged is not seen by counting acknowledged ones.
func TestAcksNoneLosesUnseen(t *testing.T) {
	t.Parallel()
	spec := shop(scenario.AcksNone)
	list := []scenario.Objective{
		plain("records.lost.acked", equal, 0), plain("records.lost.acked{topic=orders}", equal, 0), plain("records.lost.unconfirmed", equal, 0),
	}
	got := judged(t, result.Simulated, spec, sales(30, 9, 9, 0), list...)
	if got[0].Verdict != result.NoData || got[1].Verdict != result.NoData || got[2].Verdict != result.Pass || !strings.Contains(got[0].Words, "records.lost.unconfirmed") {
		t.Errorf("%+v", got)
	}
	spec.Producers[0].Config.Acks = scenario.AcksAll
	if got := judged(t, result.Simulated, spec, sales(30, 9, 9, 0), list...); got[0].Verdict != result.Pass || got[1].Verdict != result.Pass {
		t.Errorf("one producer asks for acknowledgements: %+v", got)
	}
}

// What a closed form rules out needs no number of runs, if it does not depend on luck.
func TestProof(t *testing.T) {
	t.Parallel()
	crash := scenario.Fault{Kind: scenario.BrokerCrash, At: time.Second}
	machine := scenario.Fault{Kind: scenario.MachineLoss, At: time.Second}
	all := scenario.Fault{Kind: scenario.BrokerCrash, Target: scenario.Target{Kind: scenario.TargetEach}}
	reader := scenario.Fault{Kind: scenario.ConsumerCrash}
	impatient := shop(scenario.AcksAll, crash)
	impatient.Producers[0].Client = scenario.FranzGo
	impatient.Producers[0].Config = scenario.ProducerConfig{Acks: scenario.AcksAll, Idempotence: true, DeliveryTimeout: time.Second, Retries: math.MaxInt32}
	for _, c := range []struct {
		name   string
		spec   *scenario.Spec
		bound  float64
		proven bool
	}{
		{"franz-go gives records up", impatient, 0, false},
		{"nothing breaks", shop(scenario.AcksLeader), 0, true},
		{"a reader dies", shop(scenario.AcksLeader, reader), 0, true},
		{"acks=all, and a leader dies", shop(scenario.AcksAll, crash), 0, true},
		{"a machine is lost", shop(scenario.AcksAll, machine), 0, true},
		{"two brokers die, and a third copy is left", shop(scenario.AcksAll, crash, crash), 0, true},
		{"two machines are lost", shop(scenario.AcksAll, machine, machine), 0, false},
		{"all brokers die", shop(scenario.AcksAll, all), 0, false},
		// The controller may elect another leader in the next run.
		{"acks=1, and nobody was elected", shop(scenario.AcksLeader, crash), 0, false},
		{"a loss is possible", shop(scenario.AcksAll, crash), 1, false},
	} {
		got := judged(t, result.Simulated, c.spec, sales(2, 9, 9, c.bound),
			plain("records.lost.acked{topic=orders}", equal, 0),
			plain("durability.acked", moreEqual, 0.9999),
			plain("durability.acked.nines", moreEqual, 9),
			probability("records.lost.acked", more, 0, lessEqual, 1e-6),
			probability("records.lost.acked", more, 0, more, 0.5),
		)
		for i, o := range got {
			want := result.Inconclusive
			if c.proven {
				want = []result.Verdict{result.Pass, result.Pass, result.Pass, result.Pass, result.Fail}[i]
			}
			if o.Verdict != want || strings.Contains(o.Words, "proven") != c.proven {
				t.Errorf("%s: %s: %v: %s; want %v", c.name, o.Metric, o.Verdict, o.Words, want)
			}
		}
	}
}

// Needs says how many runs to do.
func TestRunsThatWouldSettleIt(t *testing.T) {
	t.Parallel()
	list := []scenario.Objective{
		plain("fencings", equal, 1),
		aggregate(scenario.AggregateMax, "fencings", less, 5),
		probability("fencings", more, 1, less, 0.05), // 0.975 = 0.95^72
		probability("fencings", more, 1, lessEqual, 0),
		plain("fencings", equal, 2),
	}
	spec := &scenario.Spec{Objectives: list, Expect: list[:2]}
	few := resulttest.Set(t, resulttest.Header(), same("fencings", 5, 1)...)
	for i, want := range []int{29, 6, 72, 0, 0} {
		if got := objectives.Judge(few, spec)[i]; got.Needs != want {
			t.Errorf("objective %d needs %d runs, want %d: %v: %s", i, got.Needs, want, got.Verdict, got.Words)
		}
	}
	// Where every other run has nothing to observe it takes twice as many.
	gaps := resulttest.Set(t, resulttest.Header(), each("lag.drain", 1, math.NaN(), 1, math.NaN())...)
	if got := objectives.Judge(gaps, &scenario.Spec{Objectives: []scenario.Objective{aggregate(scenario.AggregateMax, "lag.drain", less, 5)}})[0]; got.Needs != 12 {
		t.Errorf("%d runs for 6 that drain, want 12: %s", got.Needs, got.Words)
	}
	// With as many as were needed nothing more is.
	if got := objectives.Judge(resulttest.Set(t, resulttest.Header(), same("fencings", 72, 1)...), spec); got[0].Verdict != result.Pass || got[2].Verdict != result.Pass || got[2].Needs != 0 {
		t.Errorf("after 72 runs: %+v", got)
	}
	// Of real Kafka, and of what a test expects, it is enough that it held.
	few.Origin = result.Measured
	for _, results := range [][]result.ObjectiveResult{objectives.Judge(few, spec)[:2], objectives.Expected(few, spec)} {
		for _, o := range results {
			if o.Verdict != result.Pass || o.Words != "held in 5 of 5 runs" || o.Needs != 0 {
				t.Errorf("%v: %s (%d more)", o.Verdict, o.Words, o.Needs)
			}
		}
	}
	if got := objectives.ExitCode(objectives.Judge(few, &scenario.Spec{Objectives: list[:2]})); got != 0 {
		t.Errorf("a measurement that held ends with %d", got)
	}
	if math.IsNaN(few.Objectives[0].Observed) {
		t.Error("nothing was observed")
	}
}

// TestOverloadedBrokers: where a day has brokers that get more than they can do, nothing that hangs on them
// passes; what fails without that fails, and what settings or other machines decide is known.
func TestOverloadedBrokers(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		objective scenario.Objective
		want      result.Verdict
	}{
		{plain("records.lost.buffer", equal, 0), result.NoData},
		{plain("produce.stall", less, 10), result.NoData},
		{plain("produce.stall", less, 1), result.Fail},
		{plain("under_replicated.time", less, 10), result.NoData},
		{plain("consumers.time", less, 10), result.Pass},
		{plain("records.lost.acked", equal, 0), result.Pass}, // the bound is 0
	} {
		runs := losing(30, 0)
		for _, r := range runs {
			r.Count("lost.buffer", 0).Value("produce.stall", 2).Value("under_replicated.time", 2).Value("consumers.time", 2)
		}
		set := resulttest.Set(t, resulttest.Header(), runs...)
		set.Warnings = []string{result.OverloadWarning(3, "disk")}
		if got := objectives.Judge(set, &scenario.Spec{Objectives: []scenario.Objective{c.objective}})[0]; got.Verdict != c.want {
			t.Errorf("%s: %v, want %v: %s", c.objective.Metric, got.Verdict, c.want, got.Words)
		}
	}
}
