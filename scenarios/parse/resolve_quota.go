package parse

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// users reads the quotas of each.
func (s *resolver) users() {
	names := make([]*value[string], len(s.file.users.is))
	s.quotas = make(map[string]scenario.Quota, len(names))
	for i := range s.file.users.is {
		v := &s.file.users.is[i]
		f := &v.is
		if names[i] = &f.name; v.known && !f.name.given() {
			s.problem(v.node.at, "name is missing in a user; add it, or from: with a file of KafkaUsers")
		}
		q := scenario.Quota{Of: "user " + f.name.is}
		rules := kafkaconfig.QuotaRules(&q)
		for _, x := range f.config.is {
			if rule, known := kafkaconfig.FindRule(rules, x.Name); !known {
				s.adopt(f.config.node, []scenario.Problem{kafkaconfig.NameProblem(x, "%s", kafkaconfig.UnknownKeyMessage("quota "+quantity.Quote(x.Name), x.Name, []string{rules[0].Name, rules[1].Name, rules[2].Name}))})
			} else if err := rule.Set(strings.TrimSpace(x.Value)); err != nil {
				s.adopt(f.config.node, []scenario.Problem{kafkaconfig.ValueProblem(x, "%s: %v", x.Name, err)})
			}
		}
		if f.name.known {
			s.quotas[f.name.is], s.userNames = q, append(s.userNames, f.name.is)
		}
	}
	s.uniqueNames("user", names)
}

// quota says whose the limits are that a client has, or gives it those of its user.
func (s *resolver) quota(q *scenario.Quota, own string, user *value[string]) {
	if *q != (scenario.Quota{}) {
		q.Of = own
	}
	shared, known := s.quotas[user.is]
	switch {
	case !user.known || s.noNames[user.is]:
	case !known && len(s.userNames) == 0:
		s.problem(user.node.at, "user: there are no users; add users: [{name: %s, config: {producer_byte_rate: 10 MB/s}}], or users: [{from: FILE}] with KafkaUsers", user.is)
	case !known:
		s.problem(user.node.at, "user: %s does not exist; %s", quantity.QuoteName(user.is), s.near(user.is, s.userNames[:min(len(s.userNames), maxCompared)], "users"))
	case !shared.Writes() && !shared.Reads():
	case q.Of != "":
		s.problem(user.node.at, "user: %s has quotas, and so has the config of %s; keep them in one place", user.is, own)
	default:
		*q = shared
	}
}

// quotaUnsupported notes what does not go with the quota of a producer.
func (s *resolver) quotaUnsupported(p *scenario.Producer, at *node) {
	if !p.Config.Quota.Writes() || len(p.Writes()) == 0 || p.Topic >= len(s.spec.Topics) {
		return
	}
	if p.Arrivals == scenario.Published {
		s.onlyBatch(at, "a quota for the producer of a service")
	}
	cluster := s.spec.Topics[p.Topic].Cluster
	evacuated := slices.ContainsFunc(s.spec.Faults, func(f scenario.Fault) bool { return f.Kind == scenario.Evacuation && f.Target.Cluster == cluster })
	if evacuated || p.Standby != nil {
		s.unsupported(at, "a quota for a producer that turns to another cluster; leave the quota out")
	}
}
