package timeseries

import (
	"math"
	"slices"
	"testing"
	"time"
)

// afternoon is what a file says: when it begins, and which rates a second are known when.
func afternoon(source string) (begins time.Duration, at []time.Duration, rates []float64, err error) {
	t, err := Read([]byte(source))
	if err != nil {
		return 0, nil, nil, err
	}
	_, values, err := t.Sum("")
	for i, rate := range values {
		if !math.IsNaN(rate) {
			at, rates = append(at, t.Times().At[i].Round(time.Second)), append(rates, math.Round(rate*10)/10)
		}
	}
	return t.Times().OfDay, at, rates, err
}

// Each file says 1,200 records a second at 14:30, nothing or nothing known at 14:45, and 1,234.5
// at 15:00.
func TestOneAfternoonAsProgramsSaveIt(t *testing.T) {
	t.Parallel()
	for name, source := range map[string]string{
		"Excel, English":             saved("Time,Messages (per minute)", `2:30 PM,"72,000"`, "2:45 PM,", `3:00 PM,"74,070"`),
		"Excel, German":              saved("Uhrzeit;Nachrichten pro Stunde", "14:30;4.320.000", "14:45;", "15:00;4.444.200"),
		"Excel, Indian":              saved("Time,Messages per hour", `14:30,"43,20,000"`, "14:45,", `15:00,"44,44,200"`),
		"Excel, French":              saved("Heure;Messages par minute", "14:30;72\u202f000", "14:45;", "15:00;74\u202f070"),
		"Excel, Spanish":             saved("Fecha;Mensajes por minuto", "31/03/2026 14:30;72000", "31/03/2026 14:45;", "31/03/2026 15:00;74070"),
		"Excel, Portuguese":          saved("Horário;Mensagens por hora", "14:30;4320000", "14:45;", "15:00;4444200"),
		"Excel, Italian":             saved("Data e ora;Messaggi al minuto", "31/03/2026 14.30;72000", "31/03/2026 14.45;", "31/03/2026 15.00;74070"),
		"Excel, Dutch":               saved("Tijd;Berichten per minuut", "14:30;72000", "14:45;", "15:00;74070"),
		"Excel, Polish":              saved("Godzina;Wiadomości na minutę", "14:30;72 000", "14:45;", "15:00;74 070"),
		"Excel, a date and a time":   saved("Datum;Uhrzeit;Rate", "31.03.2026;14:30;1200", "31.03.2026;14:45;", "31.03.2026;15:00;1234,5"),
		"Excel, times as numbers":    saved("Zeit;Rate", "0,604166667;1200", "0,614583333;", "0,625;1234,5"),
		"Google Sheets, German":      saved("Zeit,in/s,Notiz", `14:30,1200,"1,5"`, "14:45,,", `15:00,"1234,5",`),
		"LibreOffice, quoted":        saved(`"Zeit";"Rate (k/s)"`, `"14:30:00";"1,2"`, `"14:45:00";""`, `"15:00:00";"1,2345"`),
		"Numbers, two series":        saved("Date,EU/US", "31 mars 2026 à 14:30,1200", "31 mars 2026 à 14:45,", "31 mars 2026 à 15:00,\"1234,5\""),
		"Grafana":                    saved(`"Time","Value"`, "2026-03-31 14:30:00,1200", "2026-03-31 14:45:00,", "2026-03-31 15:00:00,1234.5"),
		"Grafana, for Excel":         "sep=,\r\n\"Time\",\"Value\"\r\n1774967400000,1200\r\n1774968300000,\r\n1774969200000,1234.5\r\n",
		"Grafana, formatted":         saved(`"Time","orders"`, `"2026-03-31 14:30:00","1.20K msg/s"`, `"2026-03-31 14:45:00",""`, `"2026-03-31 15:00:00","1.2345K msg/s"`),
		"Grafana, per minute":        saved(`"Time","orders"`, `"2026-03-31 14:30:00","72K msgs/m"`, `"2026-03-31 15:00:00","74.07K msgs/m"`),
		"Grafana, a series a column": saved(`"Time","{instance=""b1""}","{instance=""b2""}"`, "2026-03-31 14:30:00,1000,200", "2026-03-31 14:45:00,,", "2026-03-31 15:00:00,1000,234.5"),
		"Grafana, an American clock": saved(`"Time","Value"`, `"3/31/2026, 2:30:00 PM",1200`, `"3/31/2026, 3:00:00 PM",1234.5`),
		"Kibana":                     saved(`"@timestamp per 15 minutes","Count of records"`, `"Mar 31, 2026 @ 14:30:00.000","1,080,000"`, `"Mar 31, 2026 @ 15:00:00.000","1,111,050"`),
		"Datadog":                    saved("timestamp,sum:kafka.messages_in.rate{*}", "Tue Mar 31 2026 14:30:00 GMT+0200 (CEST),1200", "Tue Mar 31 2026 15:00:00 GMT+0200 (CEST),1234.5"),
		"CloudWatch":                 saved("Full label,MessagesInPerSec", "Label,MessagesInPerSec", "2026/03/31 14:30:00,1200", "2026/03/31 14:45:00,", "2026/03/31 15:00:00,1234.5"),
		"New Relic":                  saved("Timestamp,Messages rpm", "2026-03-31T14:30:00Z,72000", "2026-03-31T15:00:00Z,74070"),
		"BigQuery":                   saved("bucket,per_minute", "2026-03-31 14:30:00 UTC,72000", "2026-03-31 14:45:00 UTC,", "2026-03-31 15:00:00 UTC,74070"),
		"Splunk":                     saved(`"_time","messages/min"`, `"2026-03-31T14:30:00.000+0200",72000`, `"2026-03-31T15:00:00.000+0200",74070`),
		"InfluxDB": saved("#group,false,false,true,true,false,false,true", "#datatype,string,long,dateTime:RFC3339,dateTime:RFC3339,dateTime:RFC3339,double,string", "#default,_result,,,,,,",
			",result,table,_start,_stop,_time,_value,topic",
			",,0,2026-03-31T14:00:00Z,2026-03-31T16:00:00Z,2026-03-31T14:30:00Z,1000,plays", ",,0,2026-03-31T14:00:00Z,2026-03-31T16:00:00Z,2026-03-31T15:00:00Z,1000,plays",
			",,1,2026-03-31T14:00:00Z,2026-03-31T16:00:00Z,2026-03-31T14:30:00Z,200,searches", ",,1,2026-03-31T14:00:00Z,2026-03-31T16:00:00Z,2026-03-31T15:00:00Z,234.5,searches"),
		"pandas":                 saved(",time,rate", "0,2026-03-31 14:30:00,1200.0", "1,2026-03-31 14:45:00,", "2,2026-03-31 15:00:00,1234.5"),
		"pandas, times as index": saved(",0", "2026-03-31 14:30:00+00:00,1200.0", "2026-03-31 14:45:00+00:00,", "2026-03-31 15:00:00+00:00,1234.5"),
		"pandas, printed":        saved("                 time    rate", "0 2026-03-31 14:30:00  1200.0", "1 2026-03-31 14:45:00     NaN", "2 2026-03-31 15:00:00  1234.5"),
		"numpy, with a header":   saved("# time,records/min", "14:30,72000", "15:00,74070"),
		"numpy, as it is":        saved("1.774967400000000000e+09 1.200000000000000000e+03", "1.774969200000000000e+09 1.234500000000000000e+03"),
		"gnuplot":                saved("# from the dashboard", "#time  records/min", "14:30  72000", "15:00  74070"),
		"R, write.csv":           saved(`"","time","rate"`, `"1","2026-03-31 14:30:00",1200`, `"2","2026-03-31 14:45:00",NA`, `"3","2026-03-31 15:00:00",1234.5`),
		"R, write.table":         saved(`"time" "rate"`, `"1" "2026-03-31 14:30:00" 1200`, `"2" "2026-03-31 14:45:00" NA`, `"3" "2026-03-31 15:00:00" 1234.5`),
		"psql":                   saved("       bucket        | per_minute ", "---------------------+------------", " 2026-03-31 14:30:00 |      72000", " 2026-03-31 14:45:00 |           ", " 2026-03-31 15:00:00 |      74070", "(3 rows)", ""),
		"psql, unaligned":        saved("bucket|per_minute", "2026-03-31 14:30:00+02|72000", "2026-03-31 15:00:00+02|74070", "(2 rows)"),
		"MySQL":                  saved("+---------------------+------+", "| bucket              | rate |", "+---------------------+------+", "| 2026-03-31 14:30:00 | 1200 |", "| 2026-03-31 15:00:00 | 1234.5 |", "+---------------------+------+"),
		"MySQL, batch":           saved("bucket\trate", "2026-03-31 14:30:00\t1200", "2026-03-31 14:45:00\tNULL", "2026-03-31 15:00:00\t1234.5"),
		"Markdown":               saved("| time | rate |", "|---|---:|", "| 14:30 | 1200 |", "| 15:00 | 1234.5 |"),
		"VictoriaMetrics":        saved("kafka_in,1200,1774967400", "kafka_in,1234.5,1774969200"),
		"from and to":            saved("Period,messages/s", "14:30-14:45,1200", "15:00-15:15,1234.5"),
		"the newest first":       saved("time,rate", "2026-03-31 15:00,1234.5", "2026-03-31 14:45,", "2026-03-31 14:30,1200"),
		"a row a topic":          saved("time,topic,messages/s", "14:30,plays,800", "14:30,searches,400", "15:00,plays,800", "15:00,searches,434.5"),
		"topic after topic":      saved("topic;time;messages/s", "plays;14:30;800", "plays;15:00;800", "searches;14:30;400", "searches;15:00;434,5"),
		"a row a partition":      saved("time,topic,partition,messages/s", "14:30,plays,0,800", "14:30,plays,1,400", "15:00,plays,0,800", "15:00,plays,1,434.5"),
		"a row a metric":         saved("time,variable,value", "14:30,messages/s,1200", "14:30,lag,5", "15:00,messages/s,1234.5", "15:00,lag,5"),
		"an address with digits": saved("time,host,messages/s", "14:30,192.168.100.200,1200", "15:00,192.168.100.200,1234.500"),
	} {
		begins, at, rates, err := afternoon(source)
		if err != nil || begins != 14*time.Hour+30*time.Minute || !slices.Equal(at, []time.Duration{0, 30 * time.Minute}) || !slices.Equal(rates, []float64{1200, 1234.5}) {
			t.Errorf("%s: from %v on %v are %v, %v", name, begins, at, rates, err)
		}
	}
}
