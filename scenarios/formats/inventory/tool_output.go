package inventory

import (
	"maps"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/sim/regex"
)

var (
	describedTopicRegex = regex.Lazy(
		`Topic: ?(\S+)\s.*PartitionCount: ?(\d+)\s+ReplicationFactor: ?(\d+)\s*(?:Configs: ?(\S*))?`,
	)
	describedReplicasRegex = regex.Lazy(`Replicas: ?([\d,]+)`)
	configsHeaderRegex     = regex.Lazy(`(?i)configs for (topic '?([\w.-]+)|broker)`)
	describedSettingRegex  = regex.Lazy(`^\s*([\w.]+)=(.*?) sensitive=false`)
)

// importToolOutput imports the output of kafka-topics, kafka-configs, kafka-consumer-groups and
// kafka-share-groups with --describe. It reports whether the file contains any.
func (r *reader) importToolOutput(f File) bool {
	if !clue.ContainsAny(f.Text, "PartitionCount:", " sensitive=", "CURRENT-OFFSET", " START-OFFSET") {
		return false
	}
	var settings []Property
	brokerIDs := map[string]bool{}
	topic := -1
	for i, line := range strings.Split(f.Text, "\n") {
		at := f.At(i + 1)
		if parts := describedTopicRegex().FindStringSubmatch(line); parts != nil {
			t := &r.Topics[r.describedTopic(parts[1], at)]
			t.Partitions = Property{Value: parts[2], Location: at}
			t.ReplicationFactor = Property{Value: parts[3], Location: at}
			t.Settings = configfile.Override(t.Settings, splitTopicConfigs(parts[4], at))
		} else if parts := describedReplicasRegex().FindStringSubmatch(line); parts != nil {
			for _, id := range splitList(parts[1]) {
				brokerIDs[id] = true
			}
		} else if parts := configsHeaderRegex().FindStringSubmatch(line); parts != nil {
			topic = r.describedTopic(parts[2], at)
		} else if parts := describedSettingRegex().FindStringSubmatch(line); parts != nil && topic < 0 {
			settings = append(settings, Property{Name: parts[1], Value: parts[2], Location: at})
		} else if parts != nil {
			r.Topics[topic].Settings = configfile.Override(r.Topics[topic].Settings, []Property{
				{Name: parts[1], Value: parts[2], Location: at},
			})
		}
	}
	r.imported[f.Path] = true
	r.importGroupDescriptions(f)
	r.addDescribedCluster(f, len(brokerIDs), brokerSettings(settings))
	return true
}

// describedTopic returns the index of the topic that several outputs may describe, adding it if it
// is new. It returns -1 if name is "".
func (r *reader) describedTopic(name string, at configfile.Location) int {
	i := slices.IndexFunc(r.Topics, func(t Topic) bool {
		return t.Name == name && isNextTo(t.File, at.File)
	})
	if i < 0 && name != "" {
		r.addTopic(Topic{Name: name, Location: at})
		return len(r.Topics) - 1
	}
	return i
}

// splitTopicConfigs splits a=1,b=2, in which a value may itself contain commas.
func splitTopicConfigs(text string, at configfile.Location) (all []Property) {
	for _, part := range splitList(text) {
		if name, value, ok := strings.Cut(part, "="); ok {
			all = append(all, Property{Name: name, Value: value, Location: at})
		} else if len(all) > 0 {
			all[len(all)-1].Value += "," + part
		}
	}
	return all
}

// addDescribedCluster records what an output reveals about its cluster. Brokers without replicas do
// not appear in it, so the number of broker IDs is only a lower bound.
func (r *reader) addDescribedCluster(f File, brokerIDCount int, settings []Property) {
	i := slices.IndexFunc(r.Clusters, func(c *Cluster) bool { return c.Format == ToolOutput })
	if i < 0 && brokerIDCount+len(settings) > 0 {
		i = len(r.Clusters)
		r.addCluster(&Cluster{Name: f.Path, Format: ToolOutput, Location: f.At(0)})
	}
	if i < 0 {
		return
	}
	c := r.Clusters[i]
	c.MinBrokers = max(c.MinBrokers, brokerIDCount)
	if len(settings) > 0 {
		c.describeSettings([]node{
			{
				Location: c.Location,
				settings: slices.DeleteFunc(settings, func(p Property) bool {
					return p.Value == "null" || p.Value == ""
				}),
			},
		})
	}
}

var (
	groupRowRegex      = regex.Lazy(`^\s*(\S+)\s+([\w.-]+)\s+\d+\s+[\d-]+\s+[\d-]+\s+[\d-]+\s+(\S+)`)
	shareGroupRowRegex = regex.Lazy(`^\s*(\S+)\s+([\w.-]+)\s+\d+\s+([\d-]+)`)
)

// importGroupDescriptions imports each group in the tables of kafka-consumer-groups and
// kafka-share-groups. The latter has no column for members.
func (r *reader) importGroupDescriptions(f File) {
	type group struct {
		at              configfile.Location
		topics, members map[string]bool
		isShare         bool
	}
	groups := map[string]*group{}
	isShare := false
	for i, line := range strings.Split(f.Text, "\n") {
		parts := groupRowRegex().FindStringSubmatch(line)
		isShare = strings.Contains(line, " START-OFFSET") || (isShare && !strings.HasPrefix(line, "GROUP "))
		if isShare {
			parts = shareGroupRowRegex().FindStringSubmatch(line)
		}
		if parts == nil {
			continue
		}
		if groups[parts[1]] == nil {
			groups[parts[1]] = &group{
				f.At(i + 1), map[string]bool{}, map[string]bool{}, isShare,
			}
		}
		groups[parts[1]].topics[parts[2]] = true
		groups[parts[1]].members[parts[3]] = true
	}
	for _, name := range slices.Sorted(maps.Keys(groups)) {
		g := groups[name]
		delete(g.members, "-")
		a := Application{Name: name, Location: g.at, Properties: []Property{
			{Name: "group.id", Value: name, Location: g.at},
			{Name: "topics", Value: strings.Join(slices.Sorted(maps.Keys(g.topics)), ","), Location: g.at},
		}}
		if g.isShare {
			a.Properties = append(a.Properties, Property{Name: "group.protocol", Value: "share", Location: g.at})
		} else if len(g.members) > 0 {
			a.Replicas = countAt(len(g.members), g.at)
		}
		r.addApplication(a)
	}
}
