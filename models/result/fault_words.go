package result

import (
	"cmp"
	"strings"
)

// InWords turns "broker pause: leader of events-0" into "the leader of events-0 was paused".
func (f *Fault) InWords() string {
	kind, whom, _ := strings.Cut(f.Words, ": ")
	who, was := whom, " was "
	switch first, _, _ := strings.Cut(whom, " "); first {
	case "leader", "follower", "active", "node":
		who = "the " + whom
	case "members":
		who, was = "the "+whom, " were "
	case "random":
		who = "a random broker"
	case "each":
		who, was = "all brokers", " were "
	case "clients":
		who, was = "all "+whom, " were "
	}
	if what, is := suffered()[kind]; is {
		return who + was + what
	}
	switch kind {
	case "disk loss":
		return "the disks of " + who + " were lost"
	case "partition":
		return cutOff(whom)
	case "slow disk":
		return "the disk of " + who + " was slow"
	case "rolling restart":
		return "a rolling restart of " + who
	case "slow downstream":
		return "processing slowed down in " + who
	case "service errors":
		return who + " answered with errors"
	case "network delay":
		return "messages " + along(who) + " were delayed"
	case "network loss":
		return "packets " + along(who) + " were lost"
	}
	return cmp.Or(operated(kind, who, whom), f.Words)
}

// operated is a fault that is somebody's work on the cluster, in words; "" for the others.
func operated(kind, who, whom string) string {
	switch kind {
	case "config change":
		return "settings changed: " + whom
	case "add partitions":
		return "partitions were added: " + whom
	case "reassign":
		return "a reassignment of " + and(whom)
	case "add brokers":
		return "the addition of " + and(whom)
	case "group switch":
		return who + " moved to another cluster"
	case "remove broker":
		return "the removal of " + who
	case "evacuation":
		return "the load moved from " + whom
	}
	return ""
}

// suffered is what was done to whom a fault hits, where that is all that there is to say.
func suffered() map[string]string {
	return map[string]string{
		"broker crash": "killed", "controller crash": "killed", "consumer crash": "killed", "producer crash": "killed", "service crash": "killed",
		"broker pause": "paused", "consumer pause": "paused", "broker stop": "stopped", "consumer stop": "stopped",
		"machine loss": "lost with its machine", "rack loss": "lost", "node loss": "lost", "service slow": "slow", "replace broker": "replaced",
	}
}

// cutOff says who lost whom, as in "broker 1 from broker 2, broker 3".
func cutOff(whom string) string {
	one, others, _ := strings.Cut(whom, " from ")
	was := " was "
	if strings.Contains(one, ", ") || one == "clients" || strings.HasPrefix(one, "members of ") {
		was = " were "
	}
	return and(one) + was + "cut off from " + and(others)
}

// and joins the last of a list as a sentence does.
func and(list string) string {
	if i := strings.LastIndex(list, ", "); i >= 0 {
		return list[:i] + " and " + list[i+2:]
	}
	return list
}

// along says where messages go: from and to somebody, or between two sides.
func along(whom string) string {
	if one, other, sides := strings.Cut(whom, " from "); sides {
		return "between " + one + " and " + other
	}
	return "of " + whom
}
