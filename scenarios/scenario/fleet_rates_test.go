package scenario

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
)

// TestFailureRatesPage: the page shows the figures that fleets have, and links to their sources.
// GOLDEN=update writes the tables anew.
func TestFailureRatesPage(t *testing.T) {
	t.Parallel()
	const file = "../../docs/failure-rates.md"
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	page := string(text)
	for name, table := range map[string]string{"faults": faultTable(), "copying": copyTable()} {
		begin, end := "<!-- "+name+": written by a test -->\n", "<!-- end -->"
		before, rest, found := strings.Cut(page, begin)
		_, after, ends := strings.Cut(rest, end)
		if !found || !ends {
			t.Fatalf("%s has no place for %s", file, name)
		}
		page = before + begin + table + end + after
	}
	if os.Getenv("GOLDEN") == "update" {
		if err := os.WriteFile(file, []byte(page), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if page != string(text) {
		t.Errorf("%s does not show today's figures; run: GOLDEN=update go test ./scenarios/scenario -run FailureRatesPage", file)
	}
	for _, source := range regexp.MustCompile(`\[[^\]]+\]`).FindAllString(faultTable(), -1) {
		if !strings.Contains(page, "\n"+source+": http") {
			t.Errorf("%s does not say where %s is", file, source)
		}
	}
}

func faultTable() string {
	var b strings.Builder
	b.WriteString("| what happens | where | how often a year: low, **likely**, high | what it does | away | rests on |\n|---|---|---|---|---|---|\n")
	for _, r := range fleetRows() {
		where := "all"
		if len(r.machines) < len(AllMachines()) {
			var names []string
			for _, m := range AllMachines() {
				if slices.Contains(r.machines, m) {
					names = append(names, "`"+m.Name()+"`")
				}
			}
			where = strings.Join(names, ", ")
		}
		fmt.Fprintf(&b, "| %s | %s | %s, each %s | %s | %s, %s | %s: %s |\n",
			r.cause, where, shownRates(r.perYear), r.each, r.does(), roughly(r.away.median), roughly(r.away.p99), r.trust, r.basis)
	}
	return b.String()
}

// does is the fault, and how many it hits.
func (r *fleetRow) does() string {
	does := "`" + r.kind.String() + "`"
	if r.share != (byRates{}) && r.share != (byRates{1, 1, 1}) {
		does += " of " + shownRates(inPercent(r.share)) + " % of the brokers"
	}
	if r.together.Brokers > 0 {
		does += fmt.Sprintf(" of %d brokers", r.together.Brokers)
	}
	if r.together.Copies {
		does += " of all that hold one partition"
	}
	if r.emptied != (byRates{}) {
		does += "; " + shownRates(inPercent(r.emptied)) + " % of these come back empty"
	}
	if r.gone > 0 {
		does += fmt.Sprintf(", and all after %g %% of outages", 100*r.gone)
	}
	if r.bursts {
		does += fmt.Sprintf("; %g %% come in pairs", 100*burstShare)
	}
	return does
}

func copyTable() string {
	var b strings.Builder
	b.WriteString("| | low | **likely** | high |\n|---|---|---|---|\n")
	for _, m := range AllMachines() {
		fmt.Fprintf(&b, "| `%s` |", m.Name())
		for rates := LowRates; rates <= HighRates; rates++ {
			c := Cluster{Fleet: Fleet{Machines: m, Rates: rates}}
			fmt.Fprintf(&b, " %g MB/s |", float64(c.CopyRate())/1e6)
		}
		b.WriteString("\n")
	}
	return b.String()
}

func inPercent(r byRates) byRates { return byRates{100 * r[0], 100 * r[1], 100 * r[2]} }

// shownRates are three figures with two digits.
func shownRates(r byRates) string {
	figures := make([]string, len(r))
	for i, x := range r {
		x, _ = strconv.ParseFloat(strconv.FormatFloat(x, 'e', 1, 64), 64)
		figures[i] = strconv.FormatFloat(x, 'f', -1, 64)
	}
	return figures[0] + ", **" + figures[1] + "**, " + figures[2]
}

func roughly(d time.Duration) string {
	for _, u := range []struct {
		of   time.Duration
		name string
	}{{Day, "d"}, {time.Hour, "h"}, {time.Minute, "min"}} {
		if d >= 2*u.of || d == u.of {
			return strconv.FormatFloat(float64(d)/float64(u.of), 'g', 2, 64) + " " + u.name
		}
	}
	return quantity.FormatDuration(d)
}
