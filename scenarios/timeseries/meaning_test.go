package timeseries

import (
	"strings"
	"testing"
	"time"
)

func TestWhatHeadingsMean(t *testing.T) {
	t.Parallel()
	for heading, want := range map[string]Meaning{
		// rates, in the languages of spreadsheets
		"Messages (per minute)":       {Of: In, Factor: 1, Per: time.Minute},
		"messagesPerMinute":           {Of: In, Factor: 1, Per: time.Minute},
		"rpm":                         {Of: In, Factor: 1, Per: time.Minute},
		"messages/5 min":              {Of: In, Factor: 1, Per: 5 * time.Minute},
		"Records/s in":                {Of: In, Factor: 1, Per: time.Second},
		"in (k/s)":                    {Of: In, Factor: 1000, Per: time.Second},
		"k msgs/s":                    {Of: In, Factor: 1000, Per: time.Second},
		"Nachrichten pro Minute":      {Of: In, Factor: 1, Per: time.Minute},
		"Nachrichten/Stunde":          {Of: In, Factor: 1, Per: time.Hour},
		"Mio. Nachrichten pro Tag":    {Of: In, Factor: 1e6, Per: 24 * time.Hour},
		"messages par minute":         {Of: In, Factor: 1, Per: time.Minute},
		"messages à la minute":        {Of: In, Factor: 1, Per: time.Minute},
		"mensajes por hora":           {Of: In, Factor: 1, Per: time.Hour},
		"mensagens por dia":           {Of: In, Factor: 1, Per: 24 * time.Hour},
		"messaggi al minuto":          {Of: In, Factor: 1, Per: time.Minute},
		"berichten per uur":           {Of: In, Factor: 1, Per: time.Hour},
		"Wiadomości na godzinę":       {Of: In, Factor: 1, Per: time.Hour},
		"messagesinpersec_1minrate":   {Of: In, Factor: 1, Per: time.Second},
		"sum(rate(in_total{a=}[5m]))": {Of: In, Factor: 1, Per: time.Second},
		"increase(in_total[5m])":      {Of: In, Factor: 1, Per: 5 * time.Minute},
		"Сообщений в минуту":          {Of: In, Factor: 1, Per: time.Minute},
		"メッセージ数/分":                    {Of: In, Factor: 1, Per: time.Minute},
		"Hourly messages":             {Of: In, Factor: 1, Per: time.Hour},
		"hourly average (messages/s)": {Of: In, Factor: 1, Per: time.Second},
		"hourly average messages":     {Of: In, Factor: 1},
		"rate (kHz)":                  {Of: In, Factor: 1000, Per: time.Second},
		// bytes
		"Bytes in per second": {Of: In, Unit: Bytes, Factor: 1, Per: time.Second},
		"BytesInPerSec":       {Of: In, Unit: Bytes, Factor: 1, Per: time.Second},
		"bytesoutpersec":      {Of: Out, Unit: Bytes, Factor: 1, Per: time.Second},
		"MB in/s":             {Of: In, Unit: Bytes, Factor: 1e6, Per: time.Second},
		"KiB/s":               {Of: In, Unit: Bytes, Factor: 1024, Per: time.Second},
		"Mo/s":                {Of: In, Unit: Bytes, Factor: 1e6, Per: time.Second},
		"Mbit/s":              {Of: In, Unit: Bytes, Factor: 125_000, Per: time.Second},
		"Mbps":                {Of: In, Unit: Bytes, Factor: 125_000, Per: time.Second},
		// what is no rate
		"Consumer lag":       {Of: Lag, Factor: 1},
		"Consumer lag (min)": {Of: Lag, Unit: Seconds, Factor: 60},
		"lag (k)":            {Of: Lag, Factor: 1000},
		"Members":            {Of: Members, Factor: 1},
		"Deploy flag":        {Of: Other, Factor: 1},
		"messagesin_total":   {Of: In, Factor: 1, Running: true},
		"count":              {Factor: 1, Count: true},
		// what only looks like a unit
		"GB":                 {Factor: 1},
		"Region B":           {Factor: 1},
		"EU/US":              {Factor: 1},
		"orders/payments":    {Factor: 1},
		"messages per topic": {Of: In, Factor: 1},
	} {
		if got := Meant(heading); got != want {
			t.Errorf("%s: %+v, want %+v", heading, got, want)
		}
	}
	if got := Meant("messages per shift"); !strings.Contains(got.Doubt, `the time "per shift", which is not understood`) {
		t.Errorf("an unknown time: %+v", got)
	}
	if got := Meant("messages (5 min)"); !strings.Contains(got.Doubt, `the time "5 min"`) {
		t.Errorf("a time without a per: %+v", got)
	}
	for heading, want := range map[string]string{"msg/m": "write /min", "mb/s": "write MB/s or Mbit/s"} {
		if got := Meant(heading); got.Err == nil || !strings.Contains(got.Err.Error(), want) {
			t.Errorf("%s: %v, want %s", heading, got.Err, want)
		}
	}
}
