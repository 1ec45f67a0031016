package batch

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/reports/result"
	"github.com/kafkasim/kafkasim/reports/result/story"
)

// TestWhatTheLedgerCountsCanBeExplained: in random scenarios, each kind of loss and of
// duplicate that the ledger counts, and each stall of a second or more, has a story:
// its steps are in order of time and within the run, it begins with the record, ends
// with what took it, and names a rule and what would have prevented it. What the ledger
// does not count has none.
func TestWhatTheLedgerCountsCanBeExplained(t *testing.T) {
	least, most := effort.Choose(2, 20, 400), effort.Choose(2, 400, 400)
	told := map[string]int{}
	all := func() bool {
		return !slices.ContainsFunc(explain.Subjects(), func(metric string) bool { return timesTold(told, metric) == 0 })
	}
	for seed := uint64(1000); seed < uint64(1000+least) || seed < uint64(1000+most) && !all(); seed++ {
		checkExplanations(t, seed, told)
	}
	t.Logf("%v", told)
	if !testing.Short() && !all() {
		t.Error("a kind of loss came up in no scenario: more of them are needed")
	}
}

// checkExplanations checks every explanation of a random scenario, and counts each in told by its metric and class.
func checkExplanations(t *testing.T, seed uint64, told map[string]int) {
	t.Helper()
	text, _ := swarmScenario(seed)
	plane, err := New(parse(t, text))
	if err != nil {
		t.Fatal(err)
	}
	rep, s, err := plane.NewRunner().Follow(t.Context(), 0)
	if err != nil {
		t.Errorf("seed %d: %v", seed, err)
		return
	}
	for _, metric := range explain.Subjects() {
		telling, found := explain.Tell(s, metric)
		value := outcome{t, rep}.value(metric)
		if counted := value > 0 && (metric != explain.Stall || value >= explain.WorthTelling.Seconds()); counted != found && metric != explain.Lag { // which is sampled
			t.Errorf("seed %d: the ledger has %s = %g, explained: %v", seed, metric, value, found)
		}
		if found {
			told[metric+": "+telling.Class]++
			checkTelling(t, seed, s, rep, &telling)
		}
	}
}

// TestExplanationsThatOnceFailed keeps seeds of the long search that found defects.
func TestExplanationsThatOnceFailed(t *testing.T) {
	effort.Slow(t)
	for _, seed := range []uint64{
		1053, // the lost record is the copy in a retry topic
		1091, // a restarted producer has no metadata, and max.block.ms is 0
		1313, // the network partition is one of more steps than are shown
		1326, // a cooperative franz-go member misses a rebalance
	} {
		checkExplanations(t, seed, map[string]int{})
	}
}

// TestACopyThatIsGivenUpIsNoLoss: its member reads the record again, and the ledger counts that alone.
func TestACopyThatIsGivenUpIsNoLoss(t *testing.T) {
	t.Parallel()
	text, _ := swarmScenario(1210)
	_, rep, s := followed(t, parse(t, text), 0)
	if !slices.ContainsFunc(s.Records, func(r story.Record) bool { return r.End == story.LostExpired && s.Producers[r.Producer].OfMember }) {
		t.Fatal("no member gives a record up: another scenario is needed")
	}
	if telling, found := explain.Tell(s, "records.lost.expired"); found {
		t.Errorf("the ledger counts %g, and it is told: %s", outcome{t, rep}.value("records.lost.expired"), telling.Title)
	}
}

// timesTold is how often a metric was explained.
func timesTold(told map[string]int, metric string) int {
	n := 0
	for kind, k := range told {
		if strings.HasPrefix(kind, metric+":") {
			n += k
		}
	}
	return n
}

// checkTelling checks one telling against its story and the result.
func checkTelling(t *testing.T, seed uint64, s *story.Story, rep result.Replication, x *explain.Telling) {
	t.Helper()
	fail := func(format string, args ...any) {
		t.Helper()
		var text strings.Builder
		if err := explain.Write(&text, x, 120); err != nil {
			t.Fatal(err)
		}
		t.Errorf("seed %d, %s: "+format+"\n%s", append(append([]any{seed, x.Metric}, args...), text.String())...)
	}
	// Lag can have a cause that no rule of Kafka explains and no setting removes. It then states the cause alone.
	explained := len(x.Rules) > 0 && len(x.Cures) > 0 || x.Metric == "lag.time" && x.Why != ""
	if x.Class == "" || x.Title == "" || !explained || len(x.Steps) < 2 {
		fail("the story lacks a part")
		return
	}
	last := -prologue
	for i := range x.Steps {
		if at := x.Steps[i].At; at < last || at > s.End {
			fail("step %d is at %s, after %s, in a run that ends at %s", i+1, at, last, s.End)
			return
		}
		last = x.Steps[i].At
	}
	says := func(words string) bool {
		for i := range x.Steps {
			if strings.Contains(x.Steps[i].Words, words) {
				return true
			}
		}
		return false
	}
	unclean := outcome{t, rep}.value("elections.unclean")
	switch {
	case x.Metric == "records.lost.acked" && !says("acknowledged to the producer"):
		fail("a record that was acknowledged has no acknowledgement")
	case x.Class == "unclean election" && unclean == 0:
		fail("it tells of an unclean election, and there was none")
	case (x.Class == "crash tail" || x.Class == "zombie leader") && !says("is elected") && !says("is made the leader"):
		fail("nobody is elected")
	case (x.Class == "machine loss") && !says("this one among them") && !says("this record"):
		fail("no log loses the record")
	case x.Class == "silent leader" && !says("is paused"):
		fail("no broker is paused")
	case x.Class == "network" && !says("the network is cut") && !says("packets"):
		fail("nothing is cut")
	case x.Class == "dead leader" && !says("is killed") && !says("is lost") && !says("has stopped"):
		fail("no broker is dead")
	case x.Metric == explain.DuplicatedConsumed && !says("processed again"):
		fail("nothing is processed again")
	}
}
