package draft

import (
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
)

// checkReplicationWasRead reports an application's weak replication factor that no topic has. Such a setting has
// no standard name, and is probably for topics that the application creates.
func (b *builder) checkReplicationWasRead() {
	b.noteUnreadMinimums()
	b.noteUnreadReplication(1, clue.WeakSettings)
	if b.Cluster == nil || b.Cluster.MayRequireTwoReplicas() {
		b.noteUnreadReplication(2, clue.TwoReplicaSettings)
	}
}

// noteUnreadReplication does so for one replication factor, which find returns from a text.
func (b *builder) noteUnreadReplication(replicas int, find func(name, text string) []clue.Setting) {
	isRead := map[configfile.Location]bool{}
	isWeakTopic := map[string]bool{}
	for _, t := range slices.Concat(b.found.Topics, b.topicsOfApplications()) {
		if count, _ := inventory.Count(t.ReplicationFactor); count == replicas { // A variable is read where it is used.
			isWeakTopic[t.Name] = true
			isRead[t.ReplicationFactor.Location] = true
			isRead[configfile.Location{File: path.Dir(t.ReplicationFactor.File)}] = true
		}
	}
	for i := range b.found.Applications {
		effective, _ := configfile.SelectProfile(b.found.Applications[i].Properties, b.Profile)
		for k, p := range effective {
			if clue.SettingNamed(p.Name) != clue.ReplicationFactor || isRead[p.Location] ||
				isOverridden(p, effective[k+1:]) ||
				(configfile.IsEnvVarName(p.Name) && isRead[configfile.Location{File: path.Dir(p.File)}]) ||
				isBesideTopic(p, effective, isWeakTopic) {
				continue
			}
			for _, s := range find("", p.Name+"="+expand(p, effective)) {
				b.noteUnread(p.Location, s.UnreadText())
			}
		}
	}
}

// isBesideTopic reports whether a property shares its section with the name of one of some topics.
func isBesideTopic(p inventory.Property, all []inventory.Property, isTopic map[string]bool) bool {
	section := p.Name[:strings.LastIndex(p.Name, ".")+1]
	return section != "" && slices.ContainsFunc(all, func(other inventory.Property) bool {
		key, isInside := strings.CutPrefix(other.Name, section)
		return isInside &&
			slices.Contains([]string{"topic", "topicname", "topic_name", "topic-name", "name"}, strings.ToLower(key)) &&
			isTopic[other.Value]
	})
}

// isOverridden reports whether a later property has the same name in another spelling, as an environment variable does.
func isOverridden(p inventory.Property, later []inventory.Property) bool {
	return slices.ContainsFunc(later, func(other inventory.Property) bool {
		return clue.FoldName(other.Name, "._-") == clue.FoldName(p.Name, "._-")
	})
}

// noteUnreadMinimums reports an application's min.insync.replicas that no topic has, if it can stop writes.
func (b *builder) noteUnreadMinimums() {
	replicas := usualNodeCount
	isRead := map[string]bool{}
	for i := range b.topics {
		isRead[minISROf(&b.topics[i].Topic)] = true
		if count, _ := inventory.Count(b.topics[i].ReplicationFactor); count == 2 {
			replicas = count
		}
	}
	for i := range b.found.Applications {
		effective, _ := configfile.SelectProfile(b.found.Applications[i].Properties, b.Profile)
		for k, p := range effective {
			if clue.SettingNamed(p.Name) != clue.MinISR || isOverridden(p, effective[k+1:]) {
				continue
			}
			strict := clue.StrictMinimums(p.Name+"="+expand(p, effective), replicas)
			if len(strict) > 0 && !isRead[strict[0].Value] {
				b.noteUnread(p.Location, strict[0].UnreadText())
			}
		}
	}
}

func (b *builder) noteUnread(at configfile.Location, text string) {
	b.addNotes(inventory.Unread(at, true, text))
}

// expand returns the value of a property with the placeholders that other properties fill.
func expand(p inventory.Property, all []inventory.Property) string {
	value, _ := configfile.ExpandPlaceholders(p.Value, func(name string) (string, bool) {
		other, found := configfile.Find(all, name)
		return other.Value, found
	})
	return value
}
