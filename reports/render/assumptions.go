package render

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// zoneClientsInWords states that the loss of a zone takes no clients with it, unless the scenario stops some itself.
func zoneClientsInWords(set *result.Set) []statement {
	faults := slices.Clone(set.About.Random)
	for _, f := range set.About.Faults {
		faults = append(faults, f.Words)
	}
	has := func(kinds ...string) bool {
		return slices.ContainsFunc(faults, func(words string) bool {
			kind, _, _ := strings.Cut(words, ": ")
			return slices.Contains(kinds, kind)
		})
	}
	if !has("rack loss") || has("consumer crash", "producer crash", "node loss") {
		return nil
	}
	return []statement{{lead: "Assumed", words: "producers and consumers keep running when the zone is lost; add consumer_crash or producer_crash faults for those that run in it"}}
}

// imbalanceInWords reports a cluster whose busiest broker starts with far more leaders than an even spread would give it.
func imbalanceInWords(set *result.Set) []statement {
	var clusters []string
	var leaders [][]*result.SeriesSummary // by cluster, of each broker
	for i := range set.Series {
		s := &set.Series[i]
		name, labels := result.SplitName(s.Name)
		if name != "leaders" || len(s.Mean) == 0 || !(s.Mean[0] >= 0) {
			continue
		}
		cluster, _, _ := strings.Cut(labels, "broker=")
		k := slices.Index(clusters, cluster)
		if k < 0 {
			k, clusters, leaders = len(clusters), append(clusters, cluster), append(leaders, nil)
		}
		leaders[k] = append(leaders[k], s)
	}
	grows := slices.ContainsFunc(set.About.Faults, func(f result.Fault) bool { return strings.HasPrefix(f.Words, "add brokers") })
	for k, brokers := range leaders {
		sum, least, most := 0.0, math.Inf(1), 0.0
		for _, s := range brokers { // each run has its own placement
			sum, least, most = sum+s.Mean[0], min(least, s.Min[0]), max(most, s.Max[0])
		}
		even := math.Ceil(math.Round(sum) / float64(len(brokers)))
		if grows || even < 2 || most < even+2 || most < 1.75*even {
			continue
		}
		of := ""
		if len(clusters) > 1 {
			of = " of " + strings.TrimSuffix(strings.TrimPrefix(clusters[k], "{cluster="), ",")
		}
		return []statement{{lead: "Balance", words: fmt.Sprintf(
			"the brokers%s lead %.0f to %.0f partitions each, where %.0f would be even; set a topic's assignment to change that", of, least, most, even)}}
	}
	return nil
}
