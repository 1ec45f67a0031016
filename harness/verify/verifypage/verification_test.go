package verifypage_test

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/kafkasim/kafkasim/harness/verify"
	"github.com/kafkasim/kafkasim/harness/verify/verifypage"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/internal/testsupport/nonempty"
	"github.com/kafkasim/kafkasim/internal/testsupport/pagetest"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// leaderCrashRuns returns n synthetic runs of a leader crash with the metrics that a verification
// needs. sessionTimeout is in seconds.
func leaderCrashRuns(seed uint64, n int, sessionTimeout float64) []*resulttest.RunBuilder {
	var all []*resulttest.RunBuilder
	for i := range n {
		s := rng.New(rng.DeriveSeed(seed, uint64(i)), "render", "verification")
		failover := sessionTimeout - 2*s.Float64() + 1.125*s.Float64()
		median := 0.005 * math.Exp(0.05*s.Norm())
		var latencies []int64
		for range 200 {
			latencies = append(latencies, int64(1e9*median*math.Exp(0.4*s.Norm())))
		}
		latencies = append(latencies, int64(1e9*(failover+0.2*s.Exp())))
		generated := float64(40000 + s.IntN(800) - 400)
		all = append(all, resulttest.NewRunBuilder().
			WithRecordCount("acked", generated).WithRecordCount("delivered", generated).
			WithValue("elections.clean", 4).
			WithValue("produce.stall", failover+0.3*s.Exp()).
			WithValue("leaderless.time", 4*failover).
			WithValue("lag.drain", 2+s.Float64()).
			WithValue("rebalance.pause", math.NaN()).
			WithDistribution("produce.latency", latencies...).
			WithDistribution("leader.failover", int64(1e9*failover), int64(1e9*failover)+4e6).
			WithDistribution("network.in", int64(1e6+1000*s.Norm())))
	}
	return all
}

// exampleVerification returns a comparison of predictions with measurements for two scenarios. The
// first prediction matches its measurement. The second does not: its brokers are fenced after 9 s
// instead of the predicted 6 s.
func exampleVerification(t *testing.T) *verify.Verification {
	t.Helper()
	var inputs []verify.ScenarioInput
	for i, name := range []string{"leader-kill-acks-all", "leader-kill-acks-1"} {
		predicted := resulttest.NewExampleHeader()
		measured := resulttest.NewExampleHeader()
		predicted.Scenario = name
		measured.Scenario = name
		measured.Origin = result.Measured
		measured.Plane = "kafka"
		seed := uint64(10 * i)
		sessionTimeout := 9 - 3*float64(i)
		in := verify.ScenarioInput{Measured: resulttest.NewResultSet(t, measured, leaderCrashRuns(seed+9, 3, 9)...)}
		for d := range uint64(4) {
			in.Predicted = append(in.Predicted,
				resulttest.NewResultSet(t, predicted, leaderCrashRuns(seed+d, 50, sessionTimeout)...))
		}
		if i == 0 {
			in.DisturbedRepetitions = []verify.DisturbedRepetition{
				{Repetition: 2, Reason: "the load generator was 412 ms late"},
			}
			in.Measured.Warnings = []diag.Warning{
				{Text: "latencies had not settled after a warm-up of 30 s (in 1 of 3 replications)"},
			}
		}
		inputs = append(inputs, in)
	}
	v, err := verify.Compare(inputs)
	if err != nil {
		t.Fatal(err)
	}
	v.Version = "0.1.0"
	v.Calibration = &verify.Calibration{Profile: "container", Source: "measured here", HardwareProfileCount: 4}
	v.Environment = &verify.Environment{KafkaVersions: []string{"4.3.1"}, Image: "kafkasim/kafka:4.3.1"}
	return v
}

func renderVerification(t *testing.T, v *verify.Verification, options render.TerminalOptions) string {
	t.Helper()
	var b bytes.Buffer
	if err := verifypage.Report(v).WriteTerminal(&b, options); err != nil {
		t.Fatal(err)
	}
	return string(nonempty.List(t, b.Bytes()))
}

func TestVerificationMatchesGoldenFiles(t *testing.T) {
	t.Parallel()
	v := exampleVerification(t)
	for _, width := range []int{40, 80, 120} {
		golden.File(t, fmt.Sprintf("testdata/verification-%d.txt", width),
			renderVerification(t, v, render.TerminalOptions{Width: width}))
	}
	golden.File(t, "testdata/verification-colour-100.txt",
		renderVerification(t, v, render.TerminalOptions{Width: 100, UseColour: true}))
}

func TestVerificationShowsStepsThatLostOrDuplicatedRecords(t *testing.T) {
	t.Parallel()
	v := &verify.Verification{Verdict: verify.Pass, Scenarios: []verify.ScenarioResult{{
		Name: "failover", Verdict: verify.Pass, Paths: []verify.PathComparison{
			{From: "shop", To: "audit", Steps: []verify.StepComparison{{Name: "audit"}}},
			{From: "shop", To: "ledger", Steps: []verify.StepComparison{
				{Name: "shop"},
				{Name: "east:payments", Lost: verify.MeanCounts{Predicted: 0.4}},
				{
					Name:       "failover of ledger",
					Lost:       verify.MeanCounts{Measured: 2},
					Duplicated: verify.MeanCounts{Predicted: 640, Measured: 710},
				},
			}},
		},
	}}}
	golden.File(t, "testdata/verification-paths.txt", renderVerification(t, v, render.TerminalOptions{Width: 80}))
}

func TestVerificationLinesFitTerminalWidth(t *testing.T) {
	t.Parallel()
	long := exampleVerification(t)
	long.Scenarios[0].Name = strings.Repeat("a-very-long-name", 20)
	long.Scenarios[0].Rows[0].Metric = "records.generated{topic=" + strings.Repeat("g", 249) + "}"
	long.Scenarios[0].DisturbedRepetitions[0].Reason = strings.Repeat("x", 500)
	long.Calibration.Source = strings.Repeat("/a/long/path", 30)
	long.Partial = true
	for _, v := range []*verify.Verification{long, {Verdict: verify.NoData, Explanation: []string{"Nothing."}}} {
		for width := 40; width <= 200; width++ {
			for i, line := range strings.Split(renderVerification(t, v, render.TerminalOptions{Width: width}), "\n") {
				if n := utf8.RuneCountInString(line); n > width {
					t.Fatalf("width %d, line %d has %d columns: %s", width, i+1, n, line)
				}
			}
		}
	}
}

func TestVerificationOutputSurvivesJSONRoundTrip(t *testing.T) {
	t.Parallel()
	v := exampleVerification(t)
	var file bytes.Buffer
	if err := v.WriteJSON(&file); err != nil {
		t.Fatal(err)
	}
	decoded, err := verify.Read(&file)
	if err != nil {
		t.Fatal(err)
	}
	options := render.TerminalOptions{Width: 100}
	if got, want := renderVerification(t, decoded, options), renderVerification(t, v, options); got != want {
		t.Errorf("the table of the file is another:\n%s", got)
	}
}

func TestInputWarningPrecedesVerificationTable(t *testing.T) {
	t.Parallel()
	v := exampleVerification(t)
	v.Scenarios[0].InputAmbiguities = []string{"measured.csv: its column may be no traffic"}
	lines := strings.Split(renderVerification(t, v, render.TerminalOptions{Width: 200}), "\n")
	if !strings.Contains(lines[1], v.Scenarios[0].InputAmbiguities[0]) {
		t.Errorf("the title is followed by %q, want the warning", lines[1])
	}
	golden.NewMessages(t).Check(t, "first lines", strings.Join(lines[:2], "\n"))
}

func TestVerificationReplacesControlCharacters(t *testing.T) {
	t.Parallel()
	v := exampleVerification(t)
	s := &v.Scenarios[0]
	s.Name = "a\x1b[2Jb"
	s.Explanation = []string{"bell\a"}
	s.Notes = []string{"and\r return"}
	s.DisturbedRepetitions[0].Reason = "\x1b[1A"
	s.Warnings[0] = "\x1b]0;x\a"
	v.Explanation = []string{"\x1b[0m"}
	if got := renderVerification(t, v, render.TerminalOptions{}); strings.ContainsAny(got, "\x1b\a\r") {
		t.Errorf("control characters came through: %q", got)
	}
	err := verifypage.Report(v).WriteTerminal(pagetest.FailingWriter{}, render.TerminalOptions{})
	if !errors.Is(err, pagetest.ErrDiskFull) {
		t.Errorf("error = %v, want %v", err, pagetest.ErrDiskFull)
	}
}
