package parse

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
)

// userQuotaPrefix starts Quota.Of if the quota belongs to a user.
const userQuotaPrefix = "user "

// warnAboutUnusedQuotas warns about quotas that have no effect, because they are set on the wrong
// type of client or no client uses them.
func (s *resolver) warnAboutUnusedQuotas() {
	used := false
	for i := range s.spec.Producers {
		p := &s.spec.Producers[i]
		if q := &p.Config.Quota; strings.HasPrefix(q.Of, userQuotaPrefix) {
			used = true
		} else if q.Fetch > 0 {
			s.warnCaveat(diag.QuotaUnused, s.file.producers.val[i].node.Position,
				"consumer_byte_rate has no effect on producer %s; move it to the config of a consumer group", p.Name)
		}
	}
	for i := range s.spec.Groups {
		g := &s.spec.Groups[i]
		if q := &g.Config.Quota; strings.HasPrefix(q.Of, userQuotaPrefix) {
			used = true
		} else if q.Produce > 0 && g.Writer == nil && g.Processing.Failing == nil {
			s.warnCaveat(diag.QuotaUnused, s.file.consumers.val[i].node.Position,
				"producer_byte_rate has no effect on group %s, which writes nothing; "+
					"move it to the config of a producer", g.Name)
		}
	}
	limited := slices.IndexFunc(s.userNames, func(name string) bool {
		q := s.userQuotas[name]
		return q.LimitsProducers() || q.LimitsConsumers()
	})
	if !used && limited >= 0 {
		s.warnCaveat(diag.QuotaUnused, s.file.users.node.Position,
			"these quotas have no effect, because no producer or group refers to a user that has one; "+
				"add user: %s to the clients of that user", s.userNames[limited])
	}
}
