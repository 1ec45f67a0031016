package timeseries

import "testing"

func TestReadReportsClockTimeOfFirstRow(t *testing.T) {
	t.Parallel()
	for first, want := range map[string]string{
		"14:30":                     "14:30:00",
		"31.03.2026 14:30":          "2026-03-31T14:30:00",
		"2026-03-31T14:30:00+02:00": "2026-03-31T14:30:00+02:00",
		"2026-03-31 02:30:00 -0330": "2026-03-31T02:30:00-03:30",
		"2026-03-31T14:30:15.25Z":   "2026-03-31T14:30:15.25Z",
		"2026-03-31":                "2026-03-31T00:00:00",
		// This input is a Unix time in seconds, which is read as UTC.
		"1774967400": "2026-03-31T14:30:00Z",
		// This input is a spreadsheet date, in days since 1900.
		"46112.6041666667;1\n46112.625": "2026-03-31T14:30:00",
	} {
		table, err := Read([]byte(first + ";1\n"))
		if err != nil {
			t.Fatal(err)
		}
		times := table.Times()
		if times.ClockTime.String() != want {
			t.Errorf("%s: %v, %v; want %v", first, times.ClockTime, err, want)
		}
		if reparsed, err := ParseClockTime(want); err != nil || reparsed != times.ClockTime {
			t.Errorf("%s is read as %+v, %v; want %+v", want, reparsed, err, times.ClockTime)
		}
	}
}
