package parse

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/importer"
)

// hourlyTraceCSV returns a 24-hour trace with 10 records per second, and 1,000 at noon. Rows before
// firstHour have no rate.
func hourlyTraceCSV(heading string, time func(hour int) string, firstHour int) string {
	text := heading + "\n"
	for hour := range 24 {
		switch {
		case hour < firstHour:
			text += time(hour) + ",\n"
		case hour == 12:
			text += time(hour) + ",1000\n"
		default:
			text += time(hour) + ",10\n"
		}
	}
	return text
}

// Each case parses a rate trace, and checks the rate at one point in time and the message that
// explains how the file was interpreted.
func TestParseTraceInterpretsUnitsAndGaps(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	number := func(hour int) string { return fmt.Sprint(hour) }
	clock := func(hour int) string { return fmt.Sprintf("2026-03-31 %02d:00", hour) }
	const noon = 12 * time.Hour
	for name, c := range map[string]struct {
		source      string
		at          time.Duration
		rate        float64
		hasMessages bool
		endsEarly   bool // whether the run lasts 24 h, which is longer than the trace
	}{
		"a rate per minute": {
			"time,Messages (per minute)\n14:00,72000\n15:00,72000\n", 0, 1200, false, false,
		},
		"a rate per hour, in German": {
			"Zeit;Nachrichten/Stunde\n14:00;4320000\n15:00;4320000\n", 0, 1200, false, false,
		},
		"a rate in an unknown time unit": {"time,messages per shift\n14:00,1200\n15:00,1200\n", 0, 1200, true, false},
		"bytes, of records of 100": {
			"Time,Bytes in per second\n14:00,120000\n15:00,120000\n", 0, 1200, false, false,
		},
		"hours of a day": {
			hourlyTraceCSV("Hour of day,records/s", number, 0), noon, 1000, false, false,
		},
		"hours, in German": {hourlyTraceCSV("Stunde,records/s", number, 0), noon, 1000, false, false},
		"hours that are called nothing": {
			hourlyTraceCSV("t,records/s", number, 0), 12 * time.Second, 1000, true, true,
		},
		"empty first hours": {hourlyTraceCSV("Time,records/s", clock, 6), noon, 1000, true, false},
		"empty last hours": {
			"Time,records/s\n0:00,10\n1:00,10\n2:00,10\n3:00,10\n4:00,20\n23:00,\n", 23 * time.Hour, 20, true, true,
		},
		"ten hours without a value": {
			"Time,records/s\n0:00,10\n1:00,10\n2:00,10\n3:00,10\n13:00,20\n14:00,20\n15:00,20\n16:00,20\n17:00,20\n" +
				"23:00,20\n",
			8 * time.Hour,
			15,
			true,
			false,
		},
		"a heading in a comment": {"# time,records/min\n14:00,72000\n15:00,72000\n", 0, 1200, false, false},
		"an address beside a rate": {
			"time,host,messages/s\n14:00,192.168.100.200,850.250\n15:00,192.168.100.200,850.250\n",
			0,
			850.25,
			false,
			false,
		},
		"a counter": {
			"Time,kafka_server_brokertopicmetrics_messagesin_total\n14:00,5000000\n14:10,5720000\n15:00,9320000\n",
			0,
			1200,
			true,
			false,
		},
		"a counter that began anew": {
			"Time,messagesin_total\n14:00,5000000\n14:10,5720000\n14:20,600000\n", 20 * time.Minute, 1000, true, false,
		},
		"what only grows": {
			"Time,messages\n0:00,5000000\n8:00,9320000\n23:00,19320000\n", 0, 5e6, true, false,
		},
		"a number of records": {"Time,count\n0:00,50\n8:00,90\n23:00,30\n", 0, 50, true, false},
		"a date and a time": {
			"Date,Time,Messages/s\n2026-03-31,00:00,10\n2026-03-31,12:00,1000\n2026-03-31,23:00,10\n",
			noon,
			1000,
			false,
			false,
		},
		"a row for each topic": {
			"time,topic,messages/s\n14:00,plays,800\n14:00,searches,400\n14:10,plays,800\n14:10,searches,400\n",
			0,
			1200,
			false,
			false,
		},
		"clocks that are set back": {
			"Time,messages/s\n2026-10-25 01:30,1\n2026-10-25 02:00,2\n2026-10-25 02:30,3\n2026-10-25 02:00,4\n" +
				"2026-10-25 02:30,5\n2026-10-25 03:00,6\n",
			150 * time.Minute,
			6,
			true,
			false,
		},
		"clocks that are set forward": {
			"Time,messages/s\n2026-03-29 01:00,1\n2026-03-29 01:30,2\n2026-03-29 03:00,3\n2026-03-29 03:30,4\n",
			90 * time.Minute,
			4,
			true,
			false,
		},
		"only a lag": {"Time,consumer lag\n0:00,50\n23:00,30\n", 0, 50, true, false},
		"brokers that are scraped one after the other": {
			`[{"metric":{"instance":"b0"},"values":[[1774967400,"400"],[1774967460,"400"],[1774967520,"400"]]},
			{"metric":{"instance":"b1"},"values":[[1774967407.123,"400"],[1774967467.123,"400"],[1774967527.123,"400"]]},
			{"metric":{"instance":"b2"},"values":[[1774967454.246,"400"],[1774967514.246,"400"],[1774967574.246,"400"]]}]`,
			0,
			1200,
			false,
			false,
		},
	} {
		f, err := importer.ParseTrace([]byte(c.source), "", 100)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		run := f.Points[len(f.Points)-1].At
		if c.endsEarly {
			run = 24 * time.Hour
		}
		notes := slices.Concat(f.Notes, f.Caveats, f.CaveatsIfTraceEndsEarly(run))
		if got := rateAt(f, c.at); !(math.Abs(got-c.rate) <= 1e-6) {
			t.Errorf("%s: %g/s at %v, want %g/s", name, got, c.at, c.rate)
		}
		if (len(notes) > 0) != c.hasMessages {
			t.Errorf("%s: got %q, want messages: %v", name, notes, c.hasMessages)
		} else if c.hasMessages {
			messages.Check(t, name, strings.Join(notes, "\n"))
		}
	}
}

// rateAt returns the rate at a time, interpolated linearly between points.
func rateAt(f *importer.RateTrace, at time.Duration) float64 {
	before := f.Points[0]
	for _, p := range f.Points {
		if p.At >= at && p.At > before.At {
			return float64(before.Rate) + float64(p.Rate-before.Rate)*float64(at-before.At)/float64(p.At-before.At)
		}
		before = p
	}
	return float64(before.Rate)
}

func TestWarnsAboutDuplicateTraceColumn(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	f, err := importer.ParseTrace([]byte("time,in,in\n0:00,1,2\n"), "in", 100)
	if err != nil || len(f.Caveats) != 1 {
		t.Fatalf("%+v, %v", f, err)
	}
	messages.Check(t, "time,in,in", f.Caveats[0])
}
