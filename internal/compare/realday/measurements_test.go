package realday

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

// prometheusResponse returns a Prometheus range query response with one series per label set. The
// nth series has the constant value n.
func prometheusResponse(labels ...string) string {
	for i := range labels {
		labels[i] = fmt.Sprintf(`{"metric":{%s},"values":[[1774967400,"%d"],[1774967460,"%d"]]}`, labels[i], i+1, i+1)
	}
	return `{"status":"success","data":{"resultType":"matrix","result":[` + strings.Join(labels, ",") + `]}}`
}

// Each test case lists the expected columns as the measured quantity, its consumer group if any,
// and its first value.
func TestReadIdentifiesQuantityOfEachColumn(t *testing.T) {
	t.Parallel()
	const lag = `"__name__":"kafka_consumergroup_lag",`
	names := map[Quantity]string{
		RecordRate: "records", ByteRate: "bytes", ConsumerCount: "members",
		TotalLagRecords: "lag", MaxPartitionLag: "max_lag", LagTime: "lag_time",
	}
	for _, c := range []struct {
		text, declaredQuantity string
		want                   string
	}{
		{"0,100,5,3\n60,100,5,3\n", "", "records 100, lag 5, members 3"},
		{"time,messages in,out,group lag,pods\n0,1,1,1,1\n", "", "records 1, lag 1, members 1"},
		{"time,in,Consumer lag (s)\n0,1,45\n", "", "records 1, lag_time 45"},
		{"time,in,lag (k)\n0,1,3.5\n", "", "records 1, lag 3500"},
		{"time,in,Deploy flag,Lag (messages)\n0,1,1,7\n", "", "records 1, lag 7"},
		{"time,in,records-lag-max,Lag\n0,1,2,7\n", "", "records 1, max_lag 2, lag 7"},
		{
			"Zeit;MB/s eingehend;Rückstand (Sekunden);Mitglieder\n0;1,5;2;3\n",
			"",
			"bytes 1.5e+06, lag_time 2, members 3",
		},
		{"time,lag\n0,45 s\n", "", "lag_time 45"},
		{"Time,orders\n0,12.5 MB/s\n60,900 kB/s\n", "", "bytes 1.25e+07"},
		{"Time,orders,lag\n0,1.2K ops/s,7\n", "", "records 1200, lag 7"},
		{"Time,Bytes out,orders\n0,9 MB/s,3 MB/s\n", "", "bytes 3e+06"},
		{"Time,orders,messages in\n0,9 ops/s,3\n", "", "records 3"},
		{"time,lag history,lag search,lag\n0,1,2,3\n", "", "lag{history} 1"},
		{"time,lag history,lag history-eu\n0,1,2\n", "", "lag{history} 1, lag{history-eu} 2"},
		{prometheusResponse(lag+`"partition":"0"`, lag+`"partition":"1"`), "", "lag 3"},
		{prometheusResponse(lag+`"consumergroup":"history"`, lag+`"consumergroup":"search"`), "", "lag{history} 1"},
		{
			prometheusResponse(`"__name__":"kafka_consumergroup_group_lag_seconds","partition":"0"`,
				`"__name__":"kafka_consumergroup_group_lag_seconds","partition":"1"`),
			"",
			"lag_time 2",
		},
		{prometheusResponse(""), "lag", "lag 1"},
		{prometheusResponse(""), "records", "records 1"},
		{prometheusResponse(""), "records.generated", "records 1"},
		{prometheusResponse(""), "bytes", "bytes 1"},
		{prometheusResponse(""), "members", "members 1"},
		{prometheusResponse(""), "lag_time", "lag_time 1"},
		{prometheusResponse(`"consumergroup":"history"`, `"consumergroup":"search"`), "lag", "lag{history} 1"},
		{"time,MaxOffsetLag,SumOffsetLag,EstimatedMaxTimeLag\n0,1,2,3\n", "", "max_lag 1, lag 2, lag_time 3"},
		{
			prometheusResponse(`"__name__":"kafka_consumer_fetch_manager_records_lag_max","client_id":"a"`,
				`"__name__":"kafka_consumer_fetch_manager_records_lag_max","client_id":"b"`),
			"",
			"max_lag 2",
		},
		{
			prometheusResponse(`"__name__":"kafka_consumer_fetch_manager_records_lag_max","partition":"0"`,
				`"__name__":"kafka_consumer_fetch_manager_records_lag_max","partition":"1"`),
			"",
			"lag 3",
		},
		{"time,orders\n0,9\n", "lag", "lag 9"},
		{"Time,history,search\n0,9,8\n", "lag", "lag{history} 9"},
		{"time,orders (k)\n0,9\n", "lag", "lag 9000"},
		{"time,in,lag (ms),cpu\n0,1,2000,3\n", "lag", "lag_time 2"},
	} {
		kind, path := CutQuantityPrefix(strings.TrimPrefix(c.declaredQuantity+"=m", "="))
		m, err := Read(path, []byte(c.text), kind, []string{"history", "history-eu"})
		if err != nil || path != "m" {
			t.Errorf("%s as %q: %v", c.text, c.declaredQuantity, err)
			continue
		}
		var got []string
		for _, column := range m.Columns {
			description := names[column.Quantity]
			if column.ConsumerGroup != "" {
				description += "{" + column.ConsumerGroup + "}"
			}
			got = append(got, fmt.Sprintf("%s %g", description, column.values[0]))
		}
		if description := strings.Join(got, ", "); description != c.want {
			t.Errorf("%s as %q has %s; want %s", c.text, c.declaredQuantity, description, c.want)
		}
	}
}

func TestReadRejectsAmbiguousFiles(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, c := range []struct{ name, text, declaredQuantity string }{
		{"two lag columns", "time,lag a,lag b\n0,1,1\n", ""},
		{"no metric name", prometheusResponse(""), ""},
		{"unknown column", "time,orders\n0,1\n", ""},
		{"no column of the quantity", "time,orders,users\n0,1,1\n", "lag"},
		{"no values", "time,note\n0,\n", ""},
		{"wrong unit", "time,lag\n0,5 MB\n", ""},
	} {
		kind, path := CutQuantityPrefix(strings.TrimPrefix(c.declaredQuantity+"=m", "="))
		if _, err := Read(path, []byte(c.text), kind, nil); err == nil {
			t.Errorf("%s: no error", c.name)
		} else {
			messages.Check(t, c.name, err.Error())
		}
	}
}
