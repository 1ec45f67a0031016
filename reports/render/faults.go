package render

import (
	"fmt"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// mostFaults is how many faults the first lines of a report name.
const mostFaults = 3

// faultsInWords are the faults of a scenario as a sentence tells them.
func faultsInWords(about *result.About) string {
	var all []string
	for _, words := range about.Random {
		all = append(all, strings.Replace(words, ": ", ", ", 1))
	}
	for i := range about.Faults {
		f := &about.Faults[i]
		words := f.InWords() + " at " + result.Quantity(f.At.Seconds(), "s")
		if f.Until != result.NotHealed {
			words += ", for " + result.Quantity((f.Until-f.At).Seconds(), "s")
		}
		all = append(all, words)
	}
	if len(all) > mostFaults {
		all = append(all[:mostFaults-1], fmt.Sprintf("%d more faults", len(all)-mostFaults+1))
	}
	return strings.Join(all, "; ")
}
