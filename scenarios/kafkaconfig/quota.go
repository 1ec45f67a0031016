package kafkaconfig

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Quota is what each broker lets some clients do together (QuotaConfig.java). A limit that nobody has set is 0, which
// Kafka takes from nobody.
type Quota struct {
	// Of is who shares it: user NAME, or the instances of producer NAME, or the members of group NAME.
	Of             string
	Produce, Fetch unit.ByteRate
	Request        float64 // percent of one thread
}

// Writes reports whether it can hold a producer back.
func (q *Quota) Writes() bool { return q.Produce > 0 || q.Request > 0 }

// Reads reports whether it can hold a group back.
func (q *Quota) Reads() bool { return q.Fetch > 0 || q.Request > 0 }

// QuotaRules are settings of brokers about a client, which stand among the client's own here.
func QuotaRules(q *Quota) []Rule {
	return []Rule{
		{"consumer_byte_rate", "", "a quota: how many bytes a second all members together may fetch from each broker", byteQuota(&q.Fetch)},
		{"producer_byte_rate", "", "a quota: how many bytes a second all instances together may send to each broker", byteQuota(&q.Produce)},
		{"request_percentage", "", "a quota: how much of the time of one thread of each broker their requests may take", Binding{
			Get: func() string { return spellLimit(q.Request) },
			Set: func(text string) error {
				v, err := strconv.ParseFloat(strings.TrimSpace(strings.TrimSuffix(text, "%")), 64)
				if err != nil || !(v >= leastPercentage) || math.IsInf(v, 0) {
					return fmt.Errorf("%q is not a percentage of at least %v; write 50 for half a thread, 200 for two", text, leastPercentage)
				}
				q.Request = v
				return nil
			},
		}},
	}
}

// leastPercentage is a microsecond a second, in which no request is done.
const leastPercentage = 0.0001

// byteQuota is bytes a second: a plain number as Kafka takes it, or one with a unit.
func byteQuota(field *unit.ByteRate) Binding {
	return Binding{
		Get: func() string { return spellLimit(float64(*field)) },
		Set: func(text string) error {
			v, err := strconv.ParseFloat(text, 64)
			if err != nil {
				v, err = quantity.DecodeByteRate(text)
			}
			if err != nil || !(v >= 1 && v <= math.MaxInt64) {
				return fmt.Errorf("%q is not a rate of at least 1 byte a second; write it as in 1048576 or 10 MB/s, or leave it out for no quota", text)
			}
			*field = unit.ByteRate(math.Round(v))
			return nil
		},
	}
}

func spellLimit(v float64) string {
	if v == 0 {
		return ""
	}
	return strconv.FormatFloat(v, 'f', -1, 64)
}
