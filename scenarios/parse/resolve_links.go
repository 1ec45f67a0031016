package parse

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// maxLinkRTT keeps the round trip well below Kafka's default timeouts, which it does not affect in
// the simulation.
const maxLinkRTT = 2 * time.Second

type rawLink struct {
	between yamlValue[[]yamlValue[string]]
	rtt     yamlValue[time.Duration]
}

func linkDecoder(dst *yamlValue[rawLink]) decoder {
	return mapDecoder(dst, func(f *rawLink) mapSchema {
		return mapSchema{"a link", []mapField{
			{
				"between",
				"the two clusters whose regions the link connects, such as [us, eu]",
				listDecoder(&f.between, maxClusters, nameDecoder).required(),
			},
			{"rtt", "the round-trip time, such as 80 ms", durationDecoder(&f.rtt, time.Microsecond).required()},
		}}
	})
}

// resolveLinks resolves the links and the locations of clients. It must run after the faults are
// resolved, because an evacuation adds a destination for producers.
func (s *resolver) resolveLinks() {
	before := len(s.problems)
	for i := range s.file.links.val {
		s.resolveLink(&s.file.links.val[i].val)
	}
	if len(s.problems) > before || len(s.spec.Topics) == 0 {
		return
	}
	for i := range s.file.producers.val {
		s.resolveRegionChange(&s.spec.Producers[i], &s.file.producers.val[i].val.sessions.val.regionChange)
		s.locateProducer(&s.spec.Producers[i], &s.file.producers.val[i].val)
	}
	for i := range s.file.consumers.val {
		s.locateGroup(&s.spec.Groups[i], &s.file.consumers.val[i].val)
		s.resolveClientRack(&s.spec.Groups[i], &s.file.consumers.val[i].val)
	}
}

func (s *resolver) resolveLink(f *rawLink) {
	if !f.between.valid {
		return
	}
	if len(f.between.val) != 2 {
		s.errorf(f.between.node.Position, "between has %s; a link connects two clusters, such as between: [us, eu]",
			format.Count(len(f.between.val), "name"))
		return
	}
	a := s.lookupRegion("between", &f.between.val[0])
	b := s.lookupRegion("between", &f.between.val[1])
	switch {
	case a < 0 || b < 0 || !f.rtt.valid:
	case a == b:
		s.errorf(f.between.node.Position, "between: both ends are %s; name two different clusters",
			f.between.val[0].val)
	case s.spec.LinkBetween(a, b) != nil:
		s.errorf(f.between.node.Position, "between: %s and %s already have a link; remove one of the two",
			f.between.val[0].val, f.between.val[1].val)
	case f.rtt.val > maxLinkRTT:
		s.errorf(f.rtt.node.Position,
			"rtt: %s is more than the maximum of %s; a round trip between continents takes about 80 ms to 300 ms",
			format.ExactDuration(f.rtt.val), format.ExactDuration(maxLinkRTT))
	default:
		s.spec.Links = append(s.spec.Links, scenario.Link{Between: [2]int{min(a, b), max(a, b)}, RTT: f.rtt.val})
		for _, i := range []int{a, b} {
			c := &s.spec.Clusters[i]
			if len(s.problems) == 0 { // An invalid cluster may have no brokers.
				c.SocketBuffers = scenario.SocketBuffers{
					Send:    c.DistantWindows().Send(c.Config.SendBuffer),
					Receive: c.DistantWindows().Receive(c.Config.ReceiveBuffer),
				}
			}
		}
	}
}

// lookupRegion returns the index of the cluster that a key names. It returns -1 if the key is absent,
// or after reporting a problem.
func (s *resolver) lookupRegion(key string, name *yamlValue[string]) int {
	if !name.valid {
		return -1
	}
	names := s.clusterNames()
	i := slices.Index(names, name.val)
	switch {
	case len(names) == 0:
		s.errorf(
			name.node.Position,
			"%s: a region is named after its cluster, but the scenario has a single unnamed cluster; "+
				"write clusters: {%s: {...}, OTHER: {...}}", key, name.val,
		)
	case i < 0:
		s.errorf(name.node.Position, "%s: unknown cluster %s; %s",
			key, name.val, didYouMean(name.val, names, "clusters"))
	}
	return i
}

func (s *resolver) locateProducer(p *scenario.Producer, f *rawProducer) {
	region := s.lookupRegion("location", &f.location)
	if region < 0 || len(s.problems) > 0 { // After an error, the topic indexes may be invalid.
		return
	}
	destinations := []int{s.spec.Topics[p.Topic].Cluster}
	if p.Standby != nil {
		destinations = append(destinations, s.spec.Topics[p.Standby.Topic].Cluster)
	}
	for i := range s.spec.Faults {
		x := &s.spec.Faults[i]
		if x.Kind == scenario.ClusterEvacuation && slices.Contains(destinations, x.Target.Cluster) {
			destinations = append(destinations, x.To)
		}
	}
	p.Location = &scenario.Location{Cluster: region}
	p.Zones = s.resolveZones(&f.zones, region)
	if s.requireLinks(&f.location, region, destinations) {
		p.Location.Buffers.Send = s.spec.Clusters[region].DistantWindows().Send(p.Config.SendBuffer)
	}
}

// locateGroup sets the location of a group. By default, a group that forwards records across a link
// runs next to its destination, as MirrorMaker 2 usually does.
func (s *resolver) locateGroup(g *scenario.Group, f *rawConsumerGroup) {
	region := s.lookupRegion("location", &f.location)
	destination := g.Cluster
	if len(s.problems) > 0 {
		return
	}
	if g.Forward != nil {
		destination = s.spec.Topics[*g.Forward].Cluster
	}
	if region < 0 && s.spec.LinkBetween(g.Cluster, destination) == nil {
		return
	}
	if region < 0 {
		region = destination
	}
	g.Location = &scenario.Location{Cluster: region}
	g.Zones = s.resolveZones(&f.zones, region)
	if s.requireLinks(&f.location, region, []int{g.Cluster}) {
		g.Location.Buffers.Receive = s.spec.Clusters[region].DistantWindows().Receive(g.Config.ReceiveBuffer)
	}
	if g.Forward != nil && s.requireLinks(&f.location, region, []int{destination}) {
		g.Location.Buffers.Send = s.spec.Clusters[region].DistantWindows().Send(g.Writer.Config.SendBuffer)
	}
}

// requireLinks reports an error if a client's region has no link to one of the clusters that it
// uses. It returns whether any of them is in another region.
func (s *resolver) requireLinks(location *yamlValue[string], region int, clusters []int) (isRemote bool) {
	for _, c := range clusters {
		if c != region && s.spec.LinkBetween(region, c) == nil {
			from, to := s.spec.Clusters[region].Name, s.spec.Clusters[c].Name
			s.errorf(
				location.node.Position,
				"location: the client runs in %s and uses cluster %s, but no link connects them; "+
					"add links: [{between: [%s, %s], rtt: 80 ms}]", from, to, from, to,
			)
			return false
		}
		isRemote = isRemote || c != region
	}
	return isRemote
}

type rawRegionChange struct {
	share yamlValue[float64]
	to    yamlValue[string]
}

func regionChangeSchema(f *rawRegionChange) mapSchema {
	return mapSchema{"change_region", []mapField{
		{"share", "the fraction of sessions that move, such as 2 %", ratioDecoder(&f.share, 0, 1).required()},
		{
			"to",
			"the producer in the other region that sends their remaining events; its rate includes them",
			nameDecoder(&f.to).required(),
		},
	}}
}

// resolveRegionChange resolves the producer to which some of a producer's sessions move.
func (s *resolver) resolveRegionChange(p *scenario.Producer, f *yamlValue[rawRegionChange]) {
	to := &f.val.to
	if p.Sessions == nil || !f.valid || !to.valid {
		return
	}
	switch i, found := s.producerIndexByName[to.val]; {
	case len(s.spec.Clusters) < 2:
		s.errorf(
			f.node.Position,
			"change_region: the scenario has only one cluster; add a cluster for each region, "+
				"as in clusters: {us: {...}, eu: {...}}",
		)
	case !found:
		s.errorf(to.node.Position, "to: unknown producer %s; %s",
			to.val, s.suggestName(to.val, candidateNames(s.spec.Producers, producerName), "producers"))
	case &s.spec.Producers[i] == p:
		s.errorf(to.node.Position, "to: the sessions already belong to %s; name the producer in the other region",
			to.val)
	default:
		p.Sessions.RegionChange = &scenario.RegionChange{Share: f.val.share.val, To: i}
	}
}
