package draft

import (
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// Summary lists what the files define, as in "6 brokers (msk.tf:13), 3 racks (guessed), 2 topics".
func (d *Draft) Summary() string { return d.SummaryWith(d.Spec) }

// SummaryWith is like Summary for the scenario after overrides have been applied.
func (d *Draft) SummaryWith(spec *scenario.Spec) string {
	cluster := "no cluster"
	if d.Cluster.Format != "" {
		_, hasZooKeeper := d.Cluster.FindZooKeeper()
		cluster = DescribeCluster(spec, hasZooKeeper, d.citedPaths)
	}
	topics := format.Count(len(d.DefinedTopics), "topic")
	named := len(slices.DeleteFunc(slices.Clone(spec.Topics), func(t scenario.Topic) bool {
		return d.StandIns["topics."+t.Name]
	}))
	if len(d.DefinedTopics) == 0 && named > 0 {
		topics = format.Count(named, "topic") + " (named by clients)"
	}
	return strings.Join([]string{
		cluster, topics, format.Count(d.definedProducers, "producer"), format.Count(d.definedGroups, "consumer group"),
	}, ", ")
}

// DescribeCluster lists the sizes of a scenario's first cluster with their sources.
func DescribeCluster(spec *scenario.Spec, hasZooKeeper bool, paths configfile.Paths) string {
	var phrases []string
	clusters := *spec
	// Listing their settings is slow.
	clusters.Topics = nil
	clusters.Producers = nil
	clusters.Groups = nil
	for _, e := range clusters.EffectiveSettings()[0].Settings {
		if !e.IsScenarioKey {
			continue
		}
		n, _ := strconv.Atoi(e.Value) // Sizes are numbers.
		phrase := format.Count(n, e.Name[:len(e.Name)-1])
		switch {
		case n == 0 && e.Name == "racks":
			phrase = "no racks"
		case n == 0:
			phrase = format.Count(spec.Clusters[0].VoterCount(), "controller") + " on the brokers"
		case e.Name == "controllers" && hasZooKeeper:
			phrase = format.Count(n, "ZooKeeper node")
		}
		if e.Guess.Path != "" {
			phrase += " (guessed)"
		} else if e.SourceLocation != "" && !strings.HasPrefix(e.SourceLocation, spec.Source+":") &&
			(n > 0 || e.Name != "racks") {
			phrase += " (" + showPosition(paths, e.SourceLocation) + ")"
		}
		phrases = append(phrases, phrase)
	}
	return strings.Join(phrases, ", ")
}
