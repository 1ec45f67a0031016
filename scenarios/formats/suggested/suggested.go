// Package suggested writes the failures and objectives that `kafkasim init` adds to the description of a cluster.
//
// The user has not chosen them, so they must not decide whether a cluster has enough capacity. A comment marks each
// such line, and Remove takes them out again for `kafkasim plan`.
package suggested

import (
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/failure"
	"github.com/kafkasim/kafkasim/scenarios/formats/writer"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// Runs is the number of simulated days. It is enough for a verdict on the lag, and keeps the first answer quick.
const Runs = 8

// objectives ask for the nines, the worst case and the lag.
var objectives = []string{
	"durability.stored.nines{period=year} >= 4",
	"loss.worst.acked{faults=2} == 0",
	"max(lag.time) < 2 min",
}

// acksZeroObjectives cover the records that no broker acknowledges.
var acksZeroObjectives = []string{"loss.worst.total{faults=2} == 0", "records.lost.unconfirmed == 0"}

// Crash returns the crash of a broker that restarts at once. The worst case and the year cover longer outages.
func Crash(target string, at failure.Time) failure.Fault {
	return failure.BrokerCrash(target, failure.Period{At: at, Duration: "20 s"})
}

// WriteObjectives adds the failures of a year, and then the list of objectives, which the caller may continue.
// doubt is the reason why the fleet is a guess, or "".
func WriteObjectives(w *writer.Writer, fleet scenario.MachineKind, doubt string) {
	w.Lines("# The random failures for period=year. The fleet is aws_ebs (network volumes),",
		"# aws_nvme (local disks of cloud instances) or own_hdd (your own data centre).",
		"# It always has failures of brokers, disks and zones. include adds other kinds.",
		"# The human error wipes three brokers. It is excluded because its guessed rate",
		"# would hide the effect of your settings. The output still shows the nines with it.")
	if doubt == "" {
		w.Linef("year: {faults: [{fleet: %s, include: [network, producers], exclude: [human_error]}]}", fleet.Name())
	} else { // The mark applies to every value on its line.
		w.Lines("year:", "  faults:")
		w.Commented("    - fleet: "+fleet.Name(), scenario.GuessComment+" "+doubt)
		w.Lines("      include: [network, producers]", "      exclude: [human_error]")
	}
	w.Lines("# Set your own limits. You can ignore the checksums in brackets.", "objectives:")
	WriteItems(w, objectives...)
}

// WriteAcksZeroObjectives continues the list of objectives, for a scenario in which a producer uses acks=0.
func WriteAcksZeroObjectives(w *writer.Writer) { WriteItems(w, acksZeroObjectives...) }

// WriteItems adds suggestions to a list.
func WriteItems(w *writer.Writer, items ...string) {
	for _, item := range items {
		w.Commented("  - "+item, scenario.SuggestionMark(item))
	}
}

var emptyListRegex = regex.Lazy(`(?m)^(faults|objectives):((?:\s*#.*\n)+\s*(?:^\w|\z))`)

// Remove turns the unchanged suggestions in a scenario into comments, and returns their number. All lines keep
// their positions.
func Remove(source []byte) (text []byte, count int) {
	for line := range strings.Lines(scenario.UpgradeComments(string(source))) {
		item, _, _ := strings.Cut(line, scenario.SuggestedComment)
		item = strings.Trim(item, "- 	")
		if strings.HasSuffix(strings.TrimSpace(line), scenario.SuggestionMark(item)) {
			line = "  # - " + item + "\n"
			count++
		}
		text = append(text, line...)
	}
	for count > 0 && emptyListRegex().Match(text) {
		text = emptyListRegex().ReplaceAll(text, []byte("$1: []$2"))
	}
	return text, count
}
