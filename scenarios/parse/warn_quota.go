package parse

import (
	"slices"
	"strings"
)

// warnOfQuotas warns of quotas that hold nobody back, as they are for another kind of client or for nobody.
func (s *resolver) warnOfQuotas() {
	used := false
	for i := range s.spec.Producers {
		p := &s.spec.Producers[i]
		if q := &p.Config.Quota; strings.HasPrefix(q.Of, "user ") {
			used = true
		} else if q.Fetch > 0 {
			s.doubt(s.file.producers.is[i].node.at, "producer %s fetches nothing, so consumer_byte_rate limits nothing there; write it in the config of a group", p.Name)
		}
	}
	for i := range s.spec.Groups {
		g := &s.spec.Groups[i]
		if q := &g.Config.Quota; strings.HasPrefix(q.Of, "user ") {
			used = true
		} else if q.Produce > 0 && g.Writer == nil && g.Processing.Failing == nil {
			s.doubt(s.file.consumers.is[i].node.at, "group %s writes nothing, so producer_byte_rate limits nothing there; write it in the config of a producer", g.Name)
		}
	}
	if limited := slices.IndexFunc(s.userNames, func(name string) bool { q := s.quotas[name]; return q.Writes() || q.Reads() }); !used && limited >= 0 {
		s.doubt(s.file.users.node.at, "no producer and no group has a user with quotas, so these limit nothing; write user: %s in those that log in as it", s.userNames[limited])
	}
}
