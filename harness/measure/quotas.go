package measure

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/kafkasim/kafkasim/harness/load"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func quotasOf(spec *scenario.Spec) (all []scenario.Quota) {
	add := func(q *scenario.Quota) {
		if q.Of != "" && !slices.Contains(all, *q) {
			all = append(all, *q)
		}
	}
	for i := range spec.Producers {
		add(&spec.Producers[i].Config.Quota)
	}
	for i := range spec.Groups {
		add(&spec.Groups[i].Config.Quota)
		if spec.Groups[i].Writer != nil {
			add(&spec.Groups[i].Writer.Config.Quota)
		}
	}
	return all
}

// setQuotas sets the quotas of the scenario's clients and removes any limits that an earlier
// scenario left under the same client IDs.
func (a *admin) setQuotas(ctx context.Context) error {
	var entries []kadm.AlterClientQuotaEntry
	for _, q := range quotasOf(a.spec) {
		limit := func(name string, value float64) kadm.AlterClientQuotaOp {
			return kadm.AlterClientQuotaOp{Key: name, Value: value, Remove: value == 0}
		}
		entry := kadm.AlterClientQuotaEntry{
			Entity: kadm.ClientQuotaEntity{{Type: "client-id", Name: new(load.ClientID(&q, ""))}},
			Ops: []kadm.AlterClientQuotaOp{
				limit("producer_byte_rate", float64(q.Produce)),
				limit("consumer_byte_rate", float64(q.Fetch)),
				limit("request_percentage", q.Request),
			},
		}
		entries = append(entries, entry)
	}
	if len(entries) == 0 {
		return nil
	}
	responses, err := a.kadm.AlterClientQuotas(ctx, entries)
	for _, response := range responses {
		err = errors.Join(err, response.Err)
	}
	if err != nil {
		return fmt.Errorf("set the quotas of clients: %w", err)
	}
	return nil
}
