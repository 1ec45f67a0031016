package kafkaconfig

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Quota holds the byte rate and request time limits that each broker applies to the clients that
// share it (QuotaConfig.java). A limit of 0 means unset, which is unambiguous because Kafka rejects
// 0.
type Quota struct {
	// Of identifies the owner of the quota: a user, a producer (all its instances) or a consumer
	// group (all its members). Clients with the same Of share the quota.
	Of             string
	Produce, Fetch unit.ByteRate
	Request        float64 // request time quota, as a percentage of one thread
}

// LimitsProducers reports whether the quota can throttle a producer.
func (q *Quota) LimitsProducers() bool { return q.Produce > 0 || q.Request > 0 }

// LimitsConsumers reports whether the quota can throttle a consumer group.
func (q *Quota) LimitsConsumers() bool { return q.Fetch > 0 || q.Request > 0 }

// QuotaSettingRules returns the rules for client quotas. In Kafka these are configured on the brokers, but
// a scenario lists them in the client's config.
func QuotaSettingRules(q *Quota) []SettingRule {
	return []SettingRule{
		{
			"consumer_byte_rate",
			"",
			"quota: bytes per second that all consumers together can fetch from each broker",
			bindByteRateQuota(&q.Fetch),
		},
		{
			"producer_byte_rate",
			"",
			"quota: bytes per second that all instances together can send to each broker",
			bindByteRateQuota(&q.Produce),
		},
		{
			"request_percentage",
			"",
			"quota: percentage of one thread's time that the requests can use on each broker",
			Binding{
				Get: func() string { return formatQuotaLimit(q.Request) },
				Set: func(text string) error {
					v, err := strconv.ParseFloat(strings.TrimSpace(strings.TrimSuffix(text, "%")), 64)
					if err != nil || !(v >= minRequestPercentage) || math.IsInf(v, 0) {
						return fmt.Errorf(
							"%q is not a percentage of at least %v; write 50 for half a thread, or 200 for two threads",
							text, minRequestPercentage,
						)
					}
					q.Request = v
					return nil
				},
			},
		},
	}
}

// minRequestPercentage is the lowest accepted request_percentage quota. It equals one microsecond
// of thread time per second, which is already too little for any request.
const minRequestPercentage = 0.0001

// bindByteRateQuota binds a quota in bytes per second. It accepts a plain number, as Kafka does, or
// a number with a unit.
func bindByteRateQuota(field *unit.ByteRate) Binding {
	return Binding{
		Get: func() string { return formatQuotaLimit(float64(*field)) },
		Set: func(text string) error {
			if err := quantity.CheckSeparators(text); err != nil {
				return fmt.Errorf("%q %w", text, err)
			}
			v, err := strconv.ParseFloat(text, 64)
			if err != nil {
				v, err = quantity.DecodeByteRate(text)
			}
			if err != nil || !(v >= 1 && v <= math.MaxInt64) {
				return fmt.Errorf("%q is not a rate of at least 1 byte per second; "+
					"write a value such as 1048576 or 10 MB/s, or omit it for no quota", text)
			}
			*field = unit.ByteRate(math.Round(v))
			return nil
		},
	}
}

func formatQuotaLimit(v float64) string {
	if v == 0 {
		return ""
	}
	return format.Decimal(v)
}
