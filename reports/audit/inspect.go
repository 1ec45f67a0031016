package audit

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/configfile"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// An inspector applies the rules to a setup. It needs no simulation.
type inspector struct {
	*Setup
	cluster   *scenario.Cluster
	settings  map[string]scenario.EffectiveSetting // by the path of the owner, a space and the name
	findings  []Finding
	undecided []string
}

// A change is one edit of a fix.
type change struct {
	owner       string // path for --set of the cluster, topic or client
	name, value string
	at          configfile.Location // the line that has the old value; the zero value if there is none
	// ownName and ownValue are the setting as its library writes it. They apply if the line has that name.
	ownName, ownValue string
	// anchors holds other settings of the same owner, next to which a missing setting can be added.
	anchors []configfile.Property
	// namesByAnchor, if set, limits the anchors to exact spellings and gives the setting's name next to each.
	namesByAnchor map[string]string
}

func inspect(setup *Setup) *inspector {
	in := &inspector{Setup: setup, cluster: &setup.Spec.Clusters[0], settings: map[string]scenario.EffectiveSetting{}, findings: []Finding{}, undecided: []string{}}
	for _, owner := range setup.Spec.EffectiveSettings() {
		for _, path := range owner.ComponentPaths {
			for _, e := range owner.Settings {
				in.settings[path+" "+e.Name] = e
			}
		}
	}
	in.checkClientVersions()
	in.checkGroupClients()
	for i := range setup.Spec.Producers {
		in.checkProducer(&setup.Spec.Producers[i])
	}
	for i := range setup.Spec.Topics {
		in.checkTopic(i)
		in.checkTieredStorage(&setup.Spec.Topics[i])
	}
	in.checkQuorum()
	in.checkRackAwareness()
	in.checkOffsetsTopic()
	in.checkCompaction()
	in.checkGroups()
	in.checkFollowerFetching()
	in.collectUndecided()
	return in
}

func (in *inspector) isGuess(owner, name string) bool {
	return in.settings[owner+" "+name].Guess.Path != ""
}

// locationOf returns the line of the user's files that sets a value.
func (in *inspector) locationOf(owner, name string) configfile.Location {
	at := parseLocation(in.settings[owner+" "+name].SourceLocation)
	if at.File == in.Spec.Source {
		return configfile.Location{}
	}
	return at
}

// newChange returns the edit that sets a value. A missing topic setting is added to the brokers.
func (in *inspector) newChange(owner, name string, value any) change {
	c := change{owner: owner, name: name, value: fmt.Sprint(value), at: in.locationOf(owner, name)}
	if at, isClient := in.ClientLocations[owner]; isClient {
		c.anchors = []configfile.Property{{Name: "connector", Location: at}, {Name: "topic", Location: at}}
		return c
	}
	for _, setting := range slices.Concat(in.cluster.Settings, in.cluster.OtherSettings) {
		if at := in.locationOf(in.cluster.OverridePath(), setting.Name); at.Line > 0 {
			c.anchors = append(c.anchors, configfile.Property{Name: setting.Name, Location: at})
		}
	}
	return c
}

// add records a finding about a subject, located at the setting with the given name. Subjects that
// share the setting share the finding. A finding that rests on a guess is dropped.
func (in *inspector) add(f Finding, subject, owner, name string) {
	if in.isGuess(owner, name) {
		return
	}
	at := cmp.Or(in.locationOf(owner, name), in.ClientLocations[owner], in.ClusterLocation)
	f.File, f.Line, f.Subjects = at.File, at.Line, []string{}
	i := slices.IndexFunc(in.findings, func(other Finding) bool {
		return other.statement == f.statement && other.Fix == f.Fix && other.Location() == at
	})
	if i < 0 {
		i, in.findings = len(in.findings), append(in.findings, f)
	}
	merged := &in.findings[i]
	if subject != "" {
		merged.Subjects = append(merged.Subjects, subject)
	}
	merged.Title = merged.title()
	if in.Address != "" {
		merged.Commands = append(merged.Commands, in.commandsFor(f.changes)...)
	}
}

// commandsFor returns the commands that apply changes to a live cluster. The replication factor is
// not a setting, so it has none.
func (in *inspector) commandsFor(changes []change) (commands []string) {
	for _, c := range changes {
		if topic, isTopic := strings.CutPrefix(c.owner, "topics."); isTopic && c.name != "replication_factor" {
			commands = append(commands, fmt.Sprintf("kafka-configs.sh --bootstrap-server %s --alter --entity-type topics --entity-name %s --add-config %s=%s",
				result.ShellQuote(in.Address), result.ShellQuote(topic), c.name, c.value))
		}
	}
	return commands
}

// collectUndecided lists the guesses and unread settings that may hide a critical finding. Guesses
// with the same key and kind of owner share a sentence.
func (in *inspector) collectUndecided() {
	var keys []string
	byKey := map[string][]scenario.Guess{}
	for _, g := range in.Spec.Guesses {
		if key := g.Key(); kafkaconfig.IsDurabilitySetting(key) && key != "default.replication.factor" || key == "racks" {
			if byKey[key] == nil {
				keys = append(keys, key)
			}
			byKey[key] = append(byKey[key], g)
		}
	}
	for _, key := range keys {
		text := describeGuess(byKey[key][0])
		if n := len(byKey[key]) - 1; n > 0 {
			text += fmt.Sprintf(" %s is also guessed in %s, which the scenario from --write marks.", key, format.Count(n, "other place"))
		}
		in.undecided = append(in.undecided, text)
	}
	for _, n := range in.Notes {
		if n.AffectsDurability {
			in.undecided = append(in.undecided, n.String()+".")
		}
	}
}

func describeGuess(g scenario.Guess) string {
	return fmt.Sprintf("The value of %s is a guess, because %s. Supply it with --set %s=VALUE.", g.Key(), g.Reason, result.ShellQuote(g.Path))
}
