package timeseries

import (
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

func TestParseHeading(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for heading, want := range map[string]HeadingInfo{
		// Rates in several languages.
		"Messages (per minute)":       {Quantity: IngressTraffic, UnitMultiplier: 1, RatePeriod: time.Minute},
		"messagesPerMinute":           {Quantity: IngressTraffic, UnitMultiplier: 1, RatePeriod: time.Minute},
		"rpm":                         {Quantity: IngressTraffic, UnitMultiplier: 1, RatePeriod: time.Minute},
		"messages/5 min":              {Quantity: IngressTraffic, UnitMultiplier: 1, RatePeriod: 5 * time.Minute},
		"Records/s in":                {Quantity: IngressTraffic, UnitMultiplier: 1, RatePeriod: time.Second},
		"in (k/s)":                    {Quantity: IngressTraffic, UnitMultiplier: 1000, RatePeriod: time.Second},
		"k msgs/s":                    {Quantity: IngressTraffic, UnitMultiplier: 1000, RatePeriod: time.Second},
		"Nachrichten pro Minute":      {Quantity: IngressTraffic, UnitMultiplier: 1, RatePeriod: time.Minute},
		"Nachrichten/Stunde":          {Quantity: IngressTraffic, UnitMultiplier: 1, RatePeriod: time.Hour},
		"Mio. Nachrichten pro Tag":    {Quantity: IngressTraffic, UnitMultiplier: 1e6, RatePeriod: 24 * time.Hour},
		"messages par minute":         {Quantity: IngressTraffic, UnitMultiplier: 1, RatePeriod: time.Minute},
		"messages à la minute":        {Quantity: IngressTraffic, UnitMultiplier: 1, RatePeriod: time.Minute},
		"mensajes por hora":           {Quantity: IngressTraffic, UnitMultiplier: 1, RatePeriod: time.Hour},
		"mensagens por dia":           {Quantity: IngressTraffic, UnitMultiplier: 1, RatePeriod: 24 * time.Hour},
		"messaggi al minuto":          {Quantity: IngressTraffic, UnitMultiplier: 1, RatePeriod: time.Minute},
		"berichten per uur":           {Quantity: IngressTraffic, UnitMultiplier: 1, RatePeriod: time.Hour},
		"Wiadomości na godzinę":       {Quantity: IngressTraffic, UnitMultiplier: 1, RatePeriod: time.Hour},
		"messagesinpersec_1minrate":   {Quantity: IngressTraffic, UnitMultiplier: 1, RatePeriod: time.Second},
		"sum(rate(in_total{a=}[5m]))": {Quantity: IngressTraffic, UnitMultiplier: 1, RatePeriod: time.Second},
		"increase(in_total[5m])":      {Quantity: IngressTraffic, UnitMultiplier: 1, RatePeriod: 5 * time.Minute},
		"Сообщений в минуту":          {Quantity: IngressTraffic, UnitMultiplier: 1, RatePeriod: time.Minute},
		"メッセージ数/分":                    {Quantity: IngressTraffic, UnitMultiplier: 1, RatePeriod: time.Minute},
		"Hourly messages":             {Quantity: IngressTraffic, UnitMultiplier: 1, RatePeriod: time.Hour},
		"hourly average (messages/s)": {Quantity: IngressTraffic, UnitMultiplier: 1, RatePeriod: time.Second},
		"hourly average messages":     {Quantity: IngressTraffic, UnitMultiplier: 1},
		"rate (kHz)":                  {Quantity: IngressTraffic, UnitMultiplier: 1000, RatePeriod: time.Second},
		// Byte rates.
		"Bytes in per second": {Quantity: IngressTraffic, Unit: Bytes, UnitMultiplier: 1, RatePeriod: time.Second},
		"BytesInPerSec":       {Quantity: IngressTraffic, Unit: Bytes, UnitMultiplier: 1, RatePeriod: time.Second},
		"bytesoutpersec":      {Quantity: EgressTraffic, Unit: Bytes, UnitMultiplier: 1, RatePeriod: time.Second},
		"MB in/s":             {Quantity: IngressTraffic, Unit: Bytes, UnitMultiplier: 1e6, RatePeriod: time.Second},
		"KiB/s":               {Quantity: IngressTraffic, Unit: Bytes, UnitMultiplier: 1024, RatePeriod: time.Second},
		"Mo/s":                {Quantity: IngressTraffic, Unit: Bytes, UnitMultiplier: 1e6, RatePeriod: time.Second},
		"Mbit/s": {
			Quantity: IngressTraffic, Unit: Bytes, UnitMultiplier: 125_000, RatePeriod: time.Second,
		},
		"Mbps": {
			Quantity: IngressTraffic, Unit: Bytes, UnitMultiplier: 125_000, RatePeriod: time.Second,
		},
		// Headings that are not rates.
		"Consumer lag":       {Quantity: ConsumerLag, UnitMultiplier: 1},
		"Consumer lag (min)": {Quantity: ConsumerLag, Unit: Seconds, UnitMultiplier: 60},
		"lag (k)":            {Quantity: ConsumerLag, UnitMultiplier: 1000},
		"Members":            {Quantity: ConsumerGroupSize, UnitMultiplier: 1},
		"Deploy flag":        {Quantity: OtherQuantity, UnitMultiplier: 1},
		"messagesin_total":   {Quantity: IngressTraffic, UnitMultiplier: 1, IsCumulativeCounter: true},
		"count":              {UnitMultiplier: 1, MayBePerRowCount: true},
		// Words that only look like units.
		"GB":                 {UnitMultiplier: 1},
		"Region B":           {UnitMultiplier: 1},
		"EU/US":              {UnitMultiplier: 1},
		"orders/payments":    {UnitMultiplier: 1},
		"messages per topic": {Quantity: IngressTraffic, UnitMultiplier: 1},
	} {
		if got := ParseHeading(heading); got != want {
			t.Errorf("%s: %+v, want %+v", heading, got, want)
		}
	}
	for heading, unit := range map[string]string{"messages per shift": `"per shift"`, "messages (5 min)": `"5 min"`} {
		warning := ParseHeading(heading).Warning
		if !strings.Contains(warning, unit) {
			t.Errorf("%s: the warning %q does not name %s", heading, warning, unit)
		}
		messages.Check(t, heading, warning)
	}
	for _, heading := range []string{"msg/m", "mb/s"} {
		if err := ParseHeading(heading).Err; err == nil {
			t.Errorf("%q: got no error", heading)
		} else {
			messages.Check(t, heading, err.Error())
		}
	}
}
