package audit

import (
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// checkFollowerFetching finds groups for which follower fetching is only half set up.
func (in *inspector) checkFollowerFetching() {
	const setting, evidence = "client.rack", "Follower fetching needs both settings (KIP-392)."
	for i := range in.Spec.Groups {
		g := &in.Spec.Groups[i]
		c := in.groupClient(g)
		f := Finding{Severity: Info, Rule: "follower-fetching", noun: "group", Evidence: evidence}
		switch hasRack, hasSelector := in.settings["consumers."+g.Name+" "+setting].Value != "",
			in.cluster.Config.RackAwareSelector; {
		case g.IsShareGroup() || len(in.cluster.Racks()) < 2 || hasRack == hasSelector || in.Address != "":
			// A live cluster does not show client settings.
		case hasRack:
			f.statement = "a " + c.OwnName(setting) +
				", but the brokers have no replica.selector.class, so fetches still cross zones"
			f.Fix = "Set replica.selector.class to " + kafkaconfig.RackAwareReplicaSelector + " on the brokers."
			in.add(f, g.Name, in.cluster.OverridePath(), "replica.selector.class")
		case in.ClientLocations["consumers."+g.Name].File != "" && c.IsModelled(setting):
			f.statement = "no " + c.OwnName(setting) +
				", so fetches cross zones although the brokers have a replica.selector.class"
			f.Fix = "Set " + c.OwnName(setting) + " in each consumer to the broker.rack of its zone."
			in.add(f, g.Name, "consumers."+g.Name, setting)
		}
	}
}
