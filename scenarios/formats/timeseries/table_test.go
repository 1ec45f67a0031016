package timeseries

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

func joinLines(lines ...string) string { return strings.Join(lines, "\n") + "\n" }

func encodeUTF16(text string) string {
	out := []byte{0xff, 0xfe}
	for _, unit := range utf16.Encode([]rune(text)) {
		out = binary.LittleEndian.AppendUint16(out, unit)
	}
	return string(out)
}

// Each file contains 1,200 records per second at 14:30, a missing value at 14:45, and 1,234.5 at
// 15:00.
func TestReadLocalesAndEncodings(t *testing.T) {
	t.Parallel()
	english := joinLines("Time,Rate", "14:30,1200", "14:45,", `15:00,"1,234.5"`)
	german := joinLines("Zeit;Rate", "14:30;1.200,0", "14:45;", "15:00;1.234,5")
	for name, source := range map[string]string{
		"English":                       english,
		"German":                        german,
		"Swiss":                         joinLines("Zeit;Rate", "14:30;1’200.0", "14:45;", "15:00;1’234.5"),
		"French, with narrow spaces":    joinLines("Heure;Débit", "14:30;1\u202f200,0", "14:45;", "15:00;1\u202f234,5"),
		"French, in a page of Windows":  "Heure;D\xe9bit\r\n14:30;1\xa0200,0\r\n14:45;\r\n15:00;1\xa0234,5\r\n",
		"a byte-order mark and CRLF":    "\uFEFF" + strings.ReplaceAll(english, "\n", "\r\n"),
		"lines that end as on old Macs": strings.ReplaceAll(german, "\n", "\r"),
		"Unicode text with tabs":        encodeUTF16(strings.ReplaceAll(german, ";", "\t")),
		"a hint for spreadsheets":       "sep=;\n" + german,
		"a title and empty rows":        joinLines("Traffic of a day;", ";", "") + german + ";\n;\n",
		"comments, quotes, no headings": joinLines("# 31 March", `"14:30","1200"`, `"14:45",""`, `"15:00","1234.5"`),
		"the times in another column":   joinLines(",rate,time", "0,1200,14:30", "1,,14:45", "2,1234.5,15:00"),
		"a column of words": joinLines("time;note;records/s", "14:30;calm;1200", "14:45;;",
			"15:00;a deploy;1234,5"),
		"units below the headings": joinLines("Time;Rate", ";k/s", "14:30;1,2", "14:45;", "15:00;1,2345"),
		"headings in two rows":     joinLines("a day,values", "time,rate", "14:30,1200", "14:45,", "15:00,1234.5"),
		"hours of a half day":      joinLines("time,rate", "2:30 PM,1200", "2:45 p.m.,NaN", "3:00 pm,1234.5"),
		"RFC 3339": joinLines("time,rate", "2026-03-31T14:30:00+02:00,1200",
			"2026-03-31T14:45:00+02:00,null", "2026-03-31T15:00:00+02:00,1234.5"),
		"a German date": joinLines("Zeit;Rate", "31.03.2026 14:30;1200", "31.03.2026 14:45;",
			"31.03.2026 15:00;1234,5"),
		"an American date": joinLines("time,rate", "3/4/26 2:30 PM,1200", "3/4/26 2:45 PM,",
			"3/4/26 3:00 PM,1234.5"),
		"a date with a month's name": joinLines("time,rate", "31-Mar-2026 14:30,1200", "31-Mar-2026 14:45,",
			"31-Mar-2026 15:00,1234.5"),
		"days since 1900": joinLines("time,rate", "46112.6041666667,1200", "46112.6145833333,",
			"46112.625,1234.5"),
		"milliseconds since 1970": joinLines("time,rate", "1774967400000,1200", "1774968300000,",
			"1774969200000,1234.5"),
		"records a minute":             joinLines("time,records per minute", "14:30,72000", "14:45,", "15:00,74070"),
		"thousands a second":           joinLines("time,k msgs/s", "14:30,1.2", "14:45,", "15:00,1.2345"),
		"thousands a second, together": joinLines("time,in (k/s),lag", "14:30,1.2,5", "14:45,,5", "15:00,1.2345,5"),
		"an answer of Prometheus": `{"status":"success","data":{"resultType":"matrix","result":[
			{"metric":{"instance":"b1"},"values":[[1774967400,"1000"],[1774969200,"1000"]]},
			{"metric":{"instance":"b2"},"values":[[1774967400,"200"],[1774968300,"NaN"],[1774969200,"234.5"]]}]}}`,
		"the series alone, from promtool": `[{"metric":{},"values":[[1774967400,"1200"],[1774969200,"1234.5"]]}]`,
	} {
		table, err := Read([]byte(source))
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		times := table.Times()
		_, rates, err := table.SumMatchingColumns("")
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		var timesWithValue []time.Duration
		var values []float64
		for i, rate := range rates {
			if rate == rate { // Skip NaN, which marks a missing value and is the only value not equal to itself.
				timesWithValue = append(timesWithValue, times.At[i].Round(time.Millisecond))
				values = append(values, rate)
			}
		}
		if !times.IsWallClock || times.TimeOfDay != 14*time.Hour+30*time.Minute ||
			!slices.Equal(timesWithValue, []time.Duration{0, 30 * time.Minute}) ||
			!slices.Equal(values, []float64{1200, 1234.5}) {
			t.Errorf("%s: from %v on %v are %v", name, times.TimeOfDay, timesWithValue, values)
		}
	}
}

func TestAmbiguousTimesAreResolvedFromAllRows(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name string
		rows []string
		want time.Duration // expected time of the last row, relative to the first row
	}{
		{"midnight in between", []string{"23:30,1", "23:45,1", "0:00,1", "0:15,1"}, 45 * time.Minute},
		{"two midnights", []string{"18:00,1", "6:00,1", "18:00,1", "5:00,1"}, 35 * time.Hour},
		{"more than a day has passed", []string{"0:00,1", "24:00,1", "25:30,1"}, 25*time.Hour + 30*time.Minute},
		{"the first of two is the month", []string{"1/2/2026 23:00,1", "1/3/2026 0:00,1"}, time.Hour},
		{"the first of two is the day", []string{"1/2/2026 23:00,1", "2/2/2026 0:00,1"}, time.Hour},
		{"a thirteenth", []string{"1/12/2026,1", "1/13/2026,1"}, 24 * time.Hour},
		{"a spreadsheet's days", []string{"46112,1", "46112.0104166667,1"}, 15 * time.Minute},
		{
			"clocks that are set back",
			[]string{"2026-10-25T02:45+02:00,1", "2026-10-25T02:00+01:00,1"},
			15 * time.Minute,
		},
	} {
		table, err := Read([]byte(joinLines(c.rows...)))
		if err != nil {
			t.Errorf("%s: %v", c.name, err)
			continue
		}
		if at := table.Times().At; at[len(at)-1] != c.want {
			t.Errorf("%s: %v; want %v at last", c.name, at, c.want)
		}
	}
}

func TestAmbiguousOrInvalidInputIsRejected(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, source := range []string{
		"0:00;1.234\n0:15;1.250\n",
		"0:00;1.5\n0:15;1,5\n",
		"1/2/2026,1\n1/3/2026,1\n",
		"time,in,out\n0,1,2\n",
		"time,in/s,out/s\n0,1,2\n",
		"time,msg/m\n0,1\n",
		"time,rate\n0:00,1\nTotal,1\n",
		"time,rate\n0:00,1\n0:75,1\n",
		"time,rate\n2026-02-30 0:00,1\n",
		"time,rate\n0:30,1\n0:15,1\n",
		"time,rate\n0,\"1\n1,2\n",
		"100\n200\n",
		"Hour\n0\n1\n",
		"Hour,rate\n#DIV/0!,1\n1,2\n",
		`{"status":"error","errorType":"bad_data","error":"parse error"}`,
		`{"status":"success","data":{"resultType":"vector","result":[]}}`,
		"{\n\"status\": success}",
		`[{"metric":{"__name__":"in_total"},"values":[[1774967400,"1"]]}]`,
		`[{"metric":{"topic":"a"},"values":[[1774967400,"1"]]},{"metric":{},"values":[[1774967400,"1"]]}]`,
		`[{"metric":{},"values":[[1774967400,"fast"]]}]`,
		`[]`,
	} {
		table, err := Read([]byte(source))
		if err == nil {
			_, _, err = table.SumMatchingColumns("")
		}
		if err == nil {
			t.Errorf("%q: got no error", source)
			continue
		}
		text := err.Error()
		if cause, ok := errors.AsType[*json.SyntaxError](err); ok {
			text = strings.ReplaceAll(text, cause.Error(), "(error of encoding/json)")
		}
		messages.Check(t, source, text)
	}
}

func TestColumnsAreChosenByTheirHeading(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	series := `[{"metric":{"topic":"a","broker":"1"},"values":[[1774967400,"1"]]},{"metric":{"topic":"a","broker":"2"},"values":[[1774967400,"2"]]},{"metric":{"topic":"b","broker":"1"},"values":[[1774967400,"4"]]}]`
	for _, c := range []struct {
		source, choice string
		want           float64
	}{
		{"time,in,out\n0,1,2\n", "Out", 2},
		{",US,EU\n0,1,2\n", "eu", 2},
		{"t,min,max\n0,1,2\n", "min", 1},
		{",hour,rate\n7,0,2\n", "", 2},
		{"records/s,hour\n2,0\n", "", 2},
		{series, `topic="a"`, 3},
		{series, `{broker="1", topic="b"}`, 4},
		{series, "", 7},
	} {
		table, err := Read([]byte(c.source))
		if err != nil {
			t.Fatal(err)
		}
		if _, got, err := table.SumMatchingColumns(c.choice); err != nil || got[0] != c.want {
			t.Errorf("column %q of %s: %v, %v; want %v", c.choice, c.source, got, err, c.want)
		}
	}
	table, err := Read([]byte("time,in,out\n0,1,2\n"))
	if err != nil {
		t.Fatal(err)
	}
	_, _, err = table.SumMatchingColumns("lag")
	if err == nil {
		t.Fatal("a column that does not exist was found")
	}
	messages.Check(t, "lag", err.Error())
}

func FuzzRead(f *testing.F) {
	f.Add([]byte("time;in (k/s);lag\n14:30;1,2;5\n"))
	f.Add([]byte("1/2/2026 2:30 PM,\"1,200\"\n"))
	f.Add(
		[]byte(
			`{"status":"success","data":{"resultType":"matrix","result":[{"metric":{"a":"b"},"values":[[1774967400.5,"1"]]}]}}`,
		),
	)
	f.Add([]byte("time,topic,messages/s\n14:00,a,1\n14:00,b,2K msg/s\n"))
	f.Add([]byte("Datum;Stunde;Rate\n31.3.2026;1;1.200,5\n31.3.2026;2;\n"))
	f.Fuzz(func(t *testing.T, source []byte) {
		_, _ = ReadEvents(source)
		table, err := Read(source)
		if err != nil {
			return
		}
		times := table.Times()
		for i := 1; i < len(times.At); i++ {
			if times.At[i] <= times.At[i-1] {
				t.Fatalf("row %d is at %v, after %v", i, times.At[i], times.At[i-1])
			}
		}
		if _, rates, err := table.SumMatchingColumns(""); err == nil &&
			(len(rates) != len(times.At) || len(rates) == 0 || table.LocationInFile(0) == "") {
			t.Fatalf("%d rates at %d times", len(rates), len(times.At))
		}
	})
}
