package render

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

const assumedLabel = "Assumed"

// summarizeAssumptions returns the lines on what the result takes for granted, because the scenario does not state it.
func summarizeAssumptions(set *result.Set) SummaryList {
	return slices.Concat(summarizeAssumedELR(set), summarizeZoneLossAssumption(set),
		lineIfAny(assumedLabel, set.About.InstanceIDs))
}

// summarizeZoneLossAssumption returns a summary line that states what happens to clients when an
// availability zone is lost. It returns nil if no zone is lost.
func summarizeZoneLossAssumption(set *result.Set) []SummaryLine {
	if set.About.ZoneClients != "" {
		return []SummaryLine{{Label: assumedLabel, Text: set.About.ZoneClients}}
	}
	if !set.About.HasFault(scenario.RackLoss) {
		return nil
	}
	text := "producers and consumers keep running when the zone is lost"
	if set.About.HasFault(scenario.ConsumerCrash, scenario.ProducerCrash, scenario.NodeLoss) {
		text += ", unless another fault stops them"
	}
	return []SummaryLine{{Label: assumedLabel, Text: text}}
}

// summarizeAssumedELR returns a line if a pass or a proof needs eligible leader replicas that the scenario does not
// state.
func summarizeAssumedELR(set *result.Set) []SummaryLine {
	assumesELR := func(f result.Fix) bool { return f.Effect != nil && f.Effect.AssumesELR }
	text := set.DescribeObjectivesAssumingELR()
	switch {
	case text != "":
	case set.LossBoundAssumesELR && len(set.Paths) > 0:
		text = result.DescribeAssumedELR("the loss bound of 0")
	case set.MainWorstLoss() != nil && set.WorstCases[len(set.WorstCases)-1].SafeTopicsAssumeELR:
		text = result.DescribeAssumedELR("a proven loss of 0")
	case slices.ContainsFunc(SuggestedFix(set), assumesELR):
		text = result.DescribeAssumedELR("the proof of the fix")
	}
	return lineIfAny(assumedLabel, text)
}

// summarizeLeaderImbalance returns a summary line if a cluster's busiest broker starts with far
// more partition leaders than an even distribution would give it.
func summarizeLeaderImbalance(set *result.Set) []SummaryLine {
	var clusters []string
	// time series of each broker's partition leader count, indexed by cluster and then by broker
	var leaders [][]*result.SeriesSummary
	for i := range set.Series {
		s := &set.Series[i]
		name, labels := result.SplitMetricName(s.Name)
		if name != metricname.Leaders || len(s.Mean) == 0 || !(s.Mean[0] >= 0) {
			continue
		}
		cluster, _, _ := strings.Cut(labels, "broker=")
		k := slices.Index(clusters, cluster)
		if k < 0 {
			k = len(clusters)
			clusters = append(clusters, cluster)
			leaders = append(leaders, nil)
		}
		leaders[k] = append(leaders[k], s)
	}
	addsBrokers := set.About.HasScheduledFault(scenario.AddBrokers)
	for k, brokers := range leaders {
		sum := 0.0
		least := math.Inf(1)
		most := 0.0
		// Take the extremes over all runs rather than the mean, because replica placement differs between runs.
		for _, s := range brokers {
			sum += s.Mean[0]
			least = min(least, s.Min[0])
			most = max(most, s.Max[0])
		}
		even := math.Ceil(math.Round(sum) / float64(len(brokers)))
		if addsBrokers || even < 2 || most < even+2 || most < 1.75*even {
			continue
		}
		clusterSuffix := ""
		if len(clusters) > 1 {
			clusterSuffix = " of " + strings.TrimSuffix(strings.TrimPrefix(clusters[k], "{cluster="), ",")
		}
		return []SummaryLine{{Label: "Balance", Text: fmt.Sprintf(
			"the brokers%s lead %.0f to %.0f partitions each, instead of at most %.0f; to spread the leaders, "+
				"set `leaders: balanced` in the cluster or `assignment` in a topic", clusterSuffix, least, most, even)}}
	}
	return nil
}
