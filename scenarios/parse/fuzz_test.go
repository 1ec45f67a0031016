package parse

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// seedCorpus returns the initial fuzz inputs: all shipped scenarios and all valid and invalid test
// files.
func seedCorpus(f *testing.F) [][]byte {
	f.Helper()
	var all [][]byte
	for _, e := range shippedScenarios(f) {
		all = append(all, e.Source)
	}
	broken, err := filepath.Glob("testdata/broken/*.yaml")
	if err != nil {
		f.Fatal(err)
	}
	good, err := filepath.Glob("testdata/*.yaml")
	if err != nil {
		f.Fatal(err)
	}
	for _, file := range append(broken, good...) {
		source, err := os.ReadFile(file)
		if err != nil {
			f.Fatal(err)
		}
		all = append(all, source)
	}
	return append(all, readShippedFile(f, "starter.yaml"), []byte(smallScenario))
}

func FuzzParse(f *testing.F) {
	for _, source := range seedCorpus(f) {
		f.Add(source)
	}
	validate := newSchemaValidator(f)
	f.Fuzz(func(t *testing.T, source []byte) {
		spec, problems := Scenario("fuzz.yaml", source, Options{})
		if (spec == nil) == (len(problems) == 0) {
			t.Fatalf("spec %v with %d problems", spec != nil, len(problems))
		}
		_ = RenderProblems(source, problems)
		for _, p := range problems {
			if p.Message == "" || p.Line < 0 || (p.Line > 0 && p.Column < 1) {
				t.Errorf("a problem without a place or words: %+v", p)
			}
		}
		if spec == nil {
			return
		}
		checkSpecInvariants(t, spec)
		if err := validate(source); err != nil {
			t.Errorf("Parse accepts what the schema refuses: %v", err)
		}
		// If secrets were redacted, check that the redacted text still gives the same hash.
		if spec.Text != string(source) {
			reparsed, problems := Scenario("again.yaml", []byte(spec.Text), Options{})
			if len(problems) > 0 || reparsed.SHA256 != spec.SHA256 {
				t.Errorf("what is shown means something else: %v\n%s", problems, spec.Text)
			}
		}
	})
}

// checkSpecInvariants checks the invariants of a Spec that all models rely on.
func checkSpecInvariants(t *testing.T, s *scenario.Spec) {
	t.Helper()
	if s.Duration <= 0 || s.Duration > quantity.MaxDuration || s.Warmup >= s.Duration || s.Drain < 0 ||
		s.Replications < 1 || len(s.SHA256) != 64 || len(s.Clusters) == 0 {
		t.Errorf("head: %+v", s)
	}
	for _, c := range s.Clusters {
		for i, b := range c.Brokers {
			if b.ID != i+1 || b.Hardware == nil {
				t.Errorf("broker %+v", b)
			}
		}
	}
	for _, topic := range s.Topics {
		brokers := len(s.Clusters[topic.Cluster].Brokers)
		if topic.Partitions < 1 || topic.ReplicationFactor < 1 || topic.ReplicationFactor > min(brokers, maxReplicas) ||
			topic.Config.MinInsyncReplicas < 1 {
			t.Errorf("topic %+v", topic)
		}
		if topic.Assignment != nil && len(topic.Assignment) != topic.Partitions {
			t.Errorf("topic %+v", topic)
		}
	}
	for _, p := range s.Producers {
		if p.Topic >= len(s.Topics) || p.Instances < 1 || p.Rate.Shape == 0 || !(p.Rate.Weekend >= 0) ||
			p.RecordSize.Mean < 1 || p.RecordSize.P99 < p.RecordSize.Mean {
			t.Errorf("producer %+v", p)
		}
	}
	for _, g := range s.Groups {
		if len(g.Topics) == 0 || !slices.IsSorted(g.Topics) || g.Topics[len(g.Topics)-1] >= len(s.Topics) ||
			g.Processing.Threads < 1 || (g.Members < 1 && g.Autoscaler == nil) {
			t.Errorf("group %+v", g)
		}
	}
	for _, fault := range s.Faults {
		if fault.At < 0 || fault.At >= s.Duration || fault.Kind == 0 || fault.Duration < 0 ||
			!(fault.Loss >= 0 && fault.Loss <= 1) || fault.Jitter > fault.Delay ||
			fault.At+min(fault.Duration, quantity.MaxDuration) < 0 {
			t.Errorf("fault %+v", fault)
		}
	}
	checkRoutingInvariants(t, s)
	for _, o := range s.Objectives {
		if o.Op == 0 || o.Metric == "" || (o.Aggregate == scenario.AggregateProbability) != (o.InnerOp != 0) {
			t.Errorf("objective %+v", o)
		}
	}
}

// checkRoutingInvariants checks where records are sent: the topics of producers, their standby
// topics, the topics that consumer groups forward to, and the destination clusters of evacuations.
func checkRoutingInvariants(t *testing.T, s *scenario.Spec) {
	t.Helper()
	for _, p := range s.Producers {
		cluster := s.Topics[p.Topic].Cluster
		w := p.TopicIndexes()
		if w[0] != p.Topic || !slices.IsSorted(w) ||
			slices.ContainsFunc(w, func(i int) bool { return s.Topics[i].Cluster != cluster }) {
			t.Errorf("producer %s writes to %v", p.Name, w)
		}
		if p.Standby != nil && s.Topics[p.Standby.Topic].Cluster == cluster {
			t.Errorf("producer %s stands by for itself", p.Name)
		}
	}
	for _, g := range s.Groups {
		if g.Forward != nil && slices.Contains(g.Topics, *g.Forward) {
			t.Errorf("group %s reads what it forwards", g.Name)
		}
	}
	for _, f := range s.Faults {
		if f.Kind == scenario.ClusterEvacuation && f.To == f.Target.Cluster {
			t.Errorf("an evacuation that leads nowhere: %+v", f)
		}
	}
}

func FuzzOverride(f *testing.F) {
	for _, text := range []string{
		"replications=3", "producers.app.config.acks=all", "topics.my.log.config.min.insync.replicas=2",
		"cluster.brokers=[{rack: a}]",
		"faults.0.at=10 s", "a..b=c", "cluster.hardware.cores=2", "=", "x=[", "cluster={brokers: 1}",
		"consumers.readers={}", "topics.0=~",
		"topics.events-7.partitions=3", "topics.events-*.count=3", "producers.service-30.topic=events-1",
		"consumers.router-1={group: x-*}",
	} {
		f.Add(text)
	}
	counted, err := os.ReadFile("testdata/in-few-lines.yaml")
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, text string) {
		o, err := OverrideFlag(text)
		if err != nil {
			return
		}
		for _, source := range [][]byte{[]byte(smallScenario), counted} {
			spec, problems := Scenario("fuzz.yaml", source, Options{Overrides: []scenario.Override{o}})
			if (spec == nil) == (len(problems) == 0) {
				t.Fatalf("spec %v with %d problems", spec != nil, len(problems))
			}
			if spec != nil {
				checkSpecInvariants(t, spec)
			}
			if text := RenderProblems(source, problems); strings.Contains(text, "fuzz.yaml:-") {
				t.Errorf("an override's problem has a line of the file:\n%s", text)
			}
		}
	})
}

func FuzzObjective(f *testing.F) {
	for _, text := range []string{
		"durability.acked.nines >= 5", "p99(produce.latency) < 50 ms", "max(lag.time{group=g}) < 5 min",
		"P(records.lost.acked > 0) <= 1e-6",
		"p99.9(lag.time{group=g,group=h})==1 h 30 min", "((", "P(P(a > b) > c) > d", "{}{}{} < <= == 1",
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		spec := &scenario.Spec{Clusters: []scenario.Cluster{{Brokers: make([]scenario.Broker, 3)}}}
		s := &resolver{parser: newParser("", Options{}, ""), spec: spec, file: &rawScenario{}}
		o, err := s.parseObjective(text)
		if err != nil {
			return
		}
		if name, _, _ := strings.Cut(o.Metric, "{"); o.Op == 0 || name == "" {
			t.Errorf("%q is read as %+v", text, o)
		}
		if o.Aggregate == scenario.AggregateQuantile && (!(o.Quantile > 0 && o.Quantile < 1)) {
			t.Errorf("%q has the quantile %v", text, o.Quantile)
		}
	})
}
