package timeseries

import (
	"strings"
	"testing"
	"time"
)

func TestParseHeading(t *testing.T) {
	t.Parallel()
	for heading, want := range map[string]HeadingInfo{
		// Rates in several languages.
		"Messages (per minute)":       {Subject: Ingress, Factor: 1, RatePeriod: time.Minute},
		"messagesPerMinute":           {Subject: Ingress, Factor: 1, RatePeriod: time.Minute},
		"rpm":                         {Subject: Ingress, Factor: 1, RatePeriod: time.Minute},
		"messages/5 min":              {Subject: Ingress, Factor: 1, RatePeriod: 5 * time.Minute},
		"Records/s in":                {Subject: Ingress, Factor: 1, RatePeriod: time.Second},
		"in (k/s)":                    {Subject: Ingress, Factor: 1000, RatePeriod: time.Second},
		"k msgs/s":                    {Subject: Ingress, Factor: 1000, RatePeriod: time.Second},
		"Nachrichten pro Minute":      {Subject: Ingress, Factor: 1, RatePeriod: time.Minute},
		"Nachrichten/Stunde":          {Subject: Ingress, Factor: 1, RatePeriod: time.Hour},
		"Mio. Nachrichten pro Tag":    {Subject: Ingress, Factor: 1e6, RatePeriod: 24 * time.Hour},
		"messages par minute":         {Subject: Ingress, Factor: 1, RatePeriod: time.Minute},
		"messages à la minute":        {Subject: Ingress, Factor: 1, RatePeriod: time.Minute},
		"mensajes por hora":           {Subject: Ingress, Factor: 1, RatePeriod: time.Hour},
		"mensagens por dia":           {Subject: Ingress, Factor: 1, RatePeriod: 24 * time.Hour},
		"messaggi al minuto":          {Subject: Ingress, Factor: 1, RatePeriod: time.Minute},
		"berichten per uur":           {Subject: Ingress, Factor: 1, RatePeriod: time.Hour},
		"Wiadomości na godzinę":       {Subject: Ingress, Factor: 1, RatePeriod: time.Hour},
		"messagesinpersec_1minrate":   {Subject: Ingress, Factor: 1, RatePeriod: time.Second},
		"sum(rate(in_total{a=}[5m]))": {Subject: Ingress, Factor: 1, RatePeriod: time.Second},
		"increase(in_total[5m])":      {Subject: Ingress, Factor: 1, RatePeriod: 5 * time.Minute},
		"Сообщений в минуту":          {Subject: Ingress, Factor: 1, RatePeriod: time.Minute},
		"メッセージ数/分":                    {Subject: Ingress, Factor: 1, RatePeriod: time.Minute},
		"Hourly messages":             {Subject: Ingress, Factor: 1, RatePeriod: time.Hour},
		"hourly average (messages/s)": {Subject: Ingress, Factor: 1, RatePeriod: time.Second},
		"hourly average messages":     {Subject: Ingress, Factor: 1},
		"rate (kHz)":                  {Subject: Ingress, Factor: 1000, RatePeriod: time.Second},
		// Byte rates.
		"Bytes in per second": {Subject: Ingress, Unit: Bytes, Factor: 1, RatePeriod: time.Second},
		"BytesInPerSec":       {Subject: Ingress, Unit: Bytes, Factor: 1, RatePeriod: time.Second},
		"bytesoutpersec":      {Subject: Egress, Unit: Bytes, Factor: 1, RatePeriod: time.Second},
		"MB in/s":             {Subject: Ingress, Unit: Bytes, Factor: 1e6, RatePeriod: time.Second},
		"KiB/s":               {Subject: Ingress, Unit: Bytes, Factor: 1024, RatePeriod: time.Second},
		"Mo/s":                {Subject: Ingress, Unit: Bytes, Factor: 1e6, RatePeriod: time.Second},
		"Mbit/s":              {Subject: Ingress, Unit: Bytes, Factor: 125_000, RatePeriod: time.Second},
		"Mbps":                {Subject: Ingress, Unit: Bytes, Factor: 125_000, RatePeriod: time.Second},
		// Headings that are not rates.
		"Consumer lag":       {Subject: Lag, Factor: 1},
		"Consumer lag (min)": {Subject: Lag, Unit: Seconds, Factor: 60},
		"lag (k)":            {Subject: Lag, Factor: 1000},
		"Members":            {Subject: Members, Factor: 1},
		"Deploy flag":        {Subject: OtherSubject, Factor: 1},
		"messagesin_total":   {Subject: Ingress, Factor: 1, IsCumulative: true},
		"count":              {Factor: 1, IsCount: true},
		// Words that only look like units.
		"GB":                 {Factor: 1},
		"Region B":           {Factor: 1},
		"EU/US":              {Factor: 1},
		"orders/payments":    {Factor: 1},
		"messages per topic": {Subject: Ingress, Factor: 1},
	} {
		if got := ParseHeading(heading); got != want {
			t.Errorf("%s: %+v, want %+v", heading, got, want)
		}
	}
	if got := ParseHeading("messages per shift"); !strings.Contains(got.Warning, `the time "per shift", which is not understood`) {
		t.Errorf("an unknown time: %+v", got)
	}
	if got := ParseHeading("messages (5 min)"); !strings.Contains(got.Warning, `the time "5 min"`) {
		t.Errorf("a time without a per: %+v", got)
	}
	for heading, want := range map[string]string{"msg/m": "write /min", "mb/s": "write MB/s or Mbit/s"} {
		if got := ParseHeading(heading); got.Err == nil || !strings.Contains(got.Err.Error(), want) {
			t.Errorf("%s: %v, want %s", heading, got.Err, want)
		}
	}
}
