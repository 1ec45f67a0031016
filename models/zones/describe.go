package zones

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// maxClientsListed limits the producers and groups that Describe names.
const maxClientsListed = 4

// Describe returns a sentence for the summary that states which clients go down when a zone or a
// region is lost. It returns "" if no client has zones or a location, or if the scenario loses neither.
func Describe(spec *scenario.Spec) string {
	zone := describeLostZone(spec)
	region := describeLostRegion(spec)
	if zone != "" && region != "" {
		return zone + "; " + region
	}
	return zone + region
}

func describeLostZone(spec *scenario.Spec) string {
	producers := describeLostProducers(spec)
	groups := describeLostGroups(spec)
	lost := slices.Concat(groups, producers)
	if len(lost) == 0 {
		return describeSurvival(spec)
	}
	hasSurvivors := len(lost) < len(spec.Producers)+len(spec.Groups)
	if len(lost) > maxClientsListed {
		lost = []string{"the client instances that run in it"}
	}
	text := "a lost zone takes down " + format.List(lost)
	if len(producers) > 0 {
		text += ". The remaining producer instances take over the traffic"
	}
	if hasSurvivors {
		text += ". The other clients keep running"
	}
	return text
}

// describeSurvival explains why no client goes down although clients have zones and a zone fails.
func describeSurvival(spec *scenario.Spec) string {
	hasZones := slices.ContainsFunc(spec.Producers, func(p scenario.Producer) bool { return len(p.Zones) > 0 }) ||
		slices.ContainsFunc(spec.Groups, func(g scenario.Group) bool { return len(g.Zones) > 0 })
	failsZone := slices.ContainsFunc(spec.Faults, func(f scenario.Fault) bool {
		return f.Kind == scenario.RackLoss || (f.Kind.Traits().StopsTarget &&
			(f.Target.Kind == scenario.TargetRack || (f.Process != nil && f.Process.Each == "rack")))
	})
	if !hasZones || !failsZone {
		return ""
	}
	return "the zone failures stop only brokers, so producers and consumers keep running. " +
		"Clients fail only in a rack_loss of their whole zone"
}

func describeLostProducers(spec *scenario.Spec) (all []string) {
	for i := range spec.Producers {
		p := &spec.Producers[i]
		text := describeLostPods(spec, homeCluster(p.Location, spec.Topics[p.Topic].Cluster), p.Zones, p.Instances,
			"instance")
		if text != "" {
			all = append(all, text+" of "+p.Name)
		}
	}
	return all
}

func describeLostGroups(spec *scenario.Spec) (all []string) {
	for i := range spec.Groups {
		g := &spec.Groups[i]
		noun := "member"
		if g.Concurrency > 1 {
			noun = "pod"
		}
		text := describeLostPods(spec, homeCluster(g.Location, g.Cluster), g.Zones, g.MaxPods(), noun)
		if text != "" && g.Autoscaler != nil { // The size of the group at the time of the loss depends on the run.
			text = "its share of the " + noun + "s"
		}
		if text != "" {
			all = append(all, text+" of "+g.Name)
		}
	}
	return all
}

// describeLostPods returns how many pods one lost zone takes down, as in "1 or 2 of 4 members". It
// returns "" if no fault takes any down.
func describeLostPods(spec *scenario.Spec, cluster int, zones []string, pods int, noun string) string {
	least, most := pods, 0
	for k := range min(len(zones), pods) {
		if slices.ContainsFunc(spec.Faults, func(f scenario.Fault) bool {
			return takesDown(spec, &f, cluster, zones[k:k+1])
		}) {
			n := (pods - k + len(zones) - 1) / len(zones)
			least, most = min(least, n), max(most, n)
		}
	}
	switch {
	case most == 0:
		return ""
	case pods == 1:
		return "the only " + noun
	case least < most:
		return fmt.Sprintf("%d or %d of %s", least, most, format.Count(pods, noun))
	}
	return fmt.Sprintf("%d of %s", most, format.Count(pods, noun))
}
