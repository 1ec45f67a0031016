package controller

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/kafkatest"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// TestQuorumScripts runs the controller election scripts in testdata/quorum. Script arguments
// override the random draws, which default to 0.5 except for the skews:
//   - age= is the age of the voters' last fetches, as a fraction of 500 ms.
//   - skews=(...) is the delay with which each voter saw the fetch response, as fractions of 20 ms
//     in voter order. By default the voters are 5 ms apart.
//   - retries=(...) sets the timers of the two candidates in a split vote.
//   - phase= is how far a leaderless voter is through its pre-vote cycle.
func TestQuorumScripts(t *testing.T) {
	datadriven.Walk(t, "testdata/quorum", func(t *testing.T, path string) {
		t.Helper()
		var q *Quorum
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			t.Helper()
			var now sim.Time
			if d.HasArg("at") {
				now = now.Add(kafkatest.DurationArg(t, d, "at", 0))
			}
			switch d.Cmd {
			case "quorum":
				q = NewQuorum(DefaultQuorumConfig(), kafkatest.BrokersArg(t, d, "voters"))
				return formatActiveController(q)
			case "down":
				cause := VoterCrashed
				if d.HasArg("silent") {
					cause = VoterUnreachable
				}
				if d.HasArg("stopped") {
					cause = VoterStopped
				}
				return formatQuorumEffect(q.OnVoterDown(now, kafka.BrokerID(kafkatest.IntArg(t, d, "voter", 0)), cause,
					parseRandomDrawArgs(t, d)))
			case "up":
				return formatQuorumEffect(q.OnVoterUp(now, kafka.BrokerID(kafkatest.IntArg(t, d, "voter", 0)),
					parseRandomDrawArgs(t, d)))
			case "elected":
				id, ok := q.CompleteElection(now)
				if !ok {
					return "out of date\n" + formatActiveController(q)
				}
				return fmt.Sprintf("%d\n", id) + formatActiveController(q)
			default:
				d.Fatalf(t, "unknown command %q", d.Cmd)
				return ""
			}
		})
	})
}

func formatActiveController(q *Quorum) string {
	if id, ok := q.ActiveController(); ok {
		return fmt.Sprintf("active: %d\n", id)
	}
	return "active: none\n"
}

func formatQuorumEffect(effect QuorumEffect) string {
	switch effect.Change {
	case QuorumUnchanged:
		return "as before\n"
	case QuorumElecting:
		return fmt.Sprintf("electing %d, active at %s\n", effect.LeaderID, effect.LeaderActiveAt.Sub(0))
	case QuorumLost:
		return "no quorum\n"
	case QuorumResumed:
		return fmt.Sprintf("%d goes on\n", effect.LeaderID)
	}
	return "?\n"
}

func parseRandomDrawArgs(t *testing.T, d *datadriven.TestData) *QuorumRandomDraws {
	t.Helper()
	draws := &QuorumRandomDraws{
		FetchAgeFraction:          0.5,
		SplitVoteTimeoutFractions: [2]float64{0.5, 0.5},
		PreVoteCycleFraction:      0.5,
		ActivationJitterFraction:  0.5,
	}
	for i := range draws.SkewFractionByVoter {
		draws.SkewFractionByVoter[i] = 0.25 * float64(i)
	}
	number := func(text string) float64 {
		value, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
		if err != nil {
			d.Fatalf(t, "%v", err)
		}
		return value
	}
	for _, arg := range d.CmdArgs {
		switch arg.Key {
		case "age":
			draws.FetchAgeFraction = number(arg.Vals[0])
		case "skews":
			for i, value := range arg.Vals {
				draws.SkewFractionByVoter[i] = number(value)
			}
		case "retries":
			for i, value := range arg.Vals {
				draws.SplitVoteTimeoutFractions[i] = number(value)
			}
		case "phase":
			draws.PreVoteCycleFraction = number(arg.Vals[0])
		case "work":
			draws.ActivationJitterFraction = number(arg.Vals[0])
		}
	}
	return draws
}

// After the active controller of three voters crashes, failover takes 1.55 to 2.17 s. A split vote
// adds 1 to 2 s. The vote splits if the two survivors' fetch timers expire less than 4 ms apart.
// The timers are spread over 20 ms, so the probability is 1 − 0.8² = 0.36. The mean is 2 s − 0.25 s
// (fetch age) + 0.013 s (later skew) + 0.1 s (activation) + 0.36 × 1.33 s.
func TestThreeVoterFailoverTimeDistribution(t *testing.T) {
	stream := rng.New(1, "quorum", "test")
	const n = 100_000
	split := 0
	sum := time.Duration(0)
	for range n {
		q := NewQuorum(DefaultQuorumConfig(), []kafka.BrokerID{101, 102, 103})
		draws := &QuorumRandomDraws{
			FetchAgeFraction:          stream.Float64(),
			ActivationJitterFraction:  stream.Float64(),
			SplitVoteTimeoutFractions: [2]float64{stream.Float64(), stream.Float64()},
		}
		for i := range draws.SkewFractionByVoter {
			draws.SkewFractionByVoter[i] = stream.Float64()
		}
		effect := q.OnVoterDown(0, 101, VoterCrashed, draws)
		took := effect.LeaderActiveAt.Sub(0)
		apart := time.Duration(math.Abs(draws.SkewFractionByVoter[1]-draws.SkewFractionByVoter[2]) *
			float64(20*time.Millisecond))
		retry := time.Duration(0)
		if apart < 4*time.Millisecond {
			split++
			retry = time.Second
			later := kafka.BrokerID(102)
			earlier := kafka.BrokerID(103)
			if draws.SkewFractionByVoter[1] < draws.SkewFractionByVoter[2] {
				later, earlier = earlier, later
			}
			want := later
			if draws.SplitVoteTimeoutFractions[1] < draws.SplitVoteTimeoutFractions[0] {
				want = earlier
			}
			if effect.LeaderID != want {
				t.Fatalf("%d wins with timers %v, not %d", effect.LeaderID, draws.SplitVoteTimeoutFractions, want)
			}
		}
		if low := 1550*time.Millisecond + retry; took < low || took > low+620*time.Millisecond+retry {
			t.Fatalf("active after %s with timers %s apart", took, apart)
		}
		sum += took
	}
	// The tolerances are three standard errors. For the fraction of split votes, the standard error
	// is √(0.36 × 0.64 / n). For the mean failover time, it is 0.7 s / √n.
	if share := float64(split) / n; !(math.Abs(share-0.36) <= 0.005) {
		t.Errorf("%.3f of the elections are split", share)
	}
	if mean := (sum / n).Seconds(); !(math.Abs(mean-2.343) <= 0.007) {
		t.Errorf("active after %.3f s in the mean", mean)
	}
}
