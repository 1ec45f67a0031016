package objectives

import (
	"fmt"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// withholdGuessedPass makes a passed objective inconclusive if it rests on a guess: an objective on
// acknowledged loss if a durability setting is guessed, and any objective if the racks are.
func withholdGuessedPass(r *result.ObjectiveResult, guesses []scenario.Guess) {
	isAboutLoss := false
	for _, prefix := range []string{
		metricname.RecordsLostAcked, metricname.RecordsLostUnconfirmed,
		metricname.RecordsTruncated, "durability.", "loss.",
	} {
		isAboutLoss = isAboutLoss || strings.HasPrefix(r.Metric, prefix)
	}
	for _, g := range guesses {
		if r.Verdict == result.Pass && (isAboutLoss || g.Key() == "racks") {
			r.Verdict = result.Inconclusive
			r.Withheld = result.Pass
			r.Needs = 0
			r.Basis = result.ByEstimate
			r.Words = fmt.Sprintf("met, but only with a guess for %s (%s). Supply the value with --set %s=VALUE",
				g.Key(), g.Reason, g.Path)
		}
	}
}

// withholdAboveQuota makes a passed objective inconclusive if the provider would throttle the traffic, which
// the models do not simulate.
func withholdAboveQuota(r *result.ObjectiveResult, set *result.Set) {
	if r.Verdict == result.Pass && set.HasWarning(diag.ProviderQuotaExceeded) {
		r.Verdict = result.Inconclusive
		r.Withheld = result.Pass
		r.Needs = 0
		r.Basis = result.ByEstimate
		r.Words = "met, but the traffic exceeds a quota of the provider"
	}
}

// withholdOnDefaultHardware makes a verdict inconclusive if the default hardware is the bottleneck,
// because the result then does not describe the user's cluster. More runs do not change that.
func withholdOnDefaultHardware(r *result.ObjectiveResult, guess *result.HardwareGuess) {
	if guess == nil || r.Verdict == result.NoData {
		return
	}
	if r.Verdict != result.Inconclusive {
		r.Withheld = r.Verdict
	}
	state := map[result.Verdict]string{result.Pass: "met, but ", result.Fail: "missed, but "}[r.Withheld]
	r.Verdict = result.Inconclusive
	r.Needs = 0
	r.Words = state + "the default hardware is the bottleneck"
	r.Basis = result.ByEstimate
}
