# Twenty alerting rules of different kinds. No range is a multiple of the scrape interval: Prometheus 2 takes the sample
# at a range's start, Prometheus 3 does not, and either promtool may be installed.
groups:
  - name: recorded
    rules:
      - {record: "group:lag:sum", expr: "sum by (consumergroup) (kafka_consumergroup_lag)"}
      - {record: "topic:records:rate", expr: "sum by (topic) (rate(kafka_topic_partition_current_offset[70s]))", labels: {team: streams}}
  - name: brokers
    rules:
      - {alert: AtOnce, expr: 'up{job="kafka"} == 0'}
      - {alert: For, expr: kafka_server_replicamanager_underreplicatedpartitions > 0, for: 40s, labels: {severity: page}}
      - {alert: TooLong, expr: up == 0, for: 1h}
      - {alert: KeepsFiring, expr: kafka_brokers < 3, for: 15s, keep_firing_for: 50s}
      - {alert: Absent, expr: 'absent(kafka_server_kafkaserver_brokerstate{pod="main-kafka-2"})'}
      - {alert: Count, expr: "count(kafka_server_replicamanager_leadercount) != 3"}
      - {alert: Increase, expr: "increase(kafka_server_replicamanager_isrshrinks_total[50s]) > 0"}
      - {alert: Changes, expr: "changes(kafka_topic_partition_leader[100s]) > 0", for: 30s}
      - {alert: Matching, expr: "kafka_topic_partition_in_sync_replica < on (topic, partition) kafka_topic_partition_replicas"}
      - {alert: Template, expr: 'up{pod=~".+-kafka-[0-9]"} < 1', labels: {who: "{{ $labels.pod | toUpper }}"}, annotations: {summary: "{{ $labels.pod }} is down"}}
      - {alert: ValueInLabel, expr: "min(kafka_topic_partition_in_sync_replica)", for: 30s, labels: {copies: "{{ $value }}"}}
  - name: groups
    rules:
      - {alert: Recorded, expr: "group:lag:sum > 1500", for: 30s}
      - {alert: Ratio, expr: 'sum by (topic) (kafka_consumergroup_lag_sum) / ignoring (team) topic:records:rate > 40'}
      - {alert: Offset, expr: "kafka_consumergroup_lag_sum > 3 * (kafka_consumergroup_lag_sum offset 1m) + 300"}
      - {alert: Unless, expr: "kafka_consumergroup_members == 0 unless on () kafka_brokers < 3"}
      - {alert: Deriv, expr: "deriv(kafka_burrow_total_lag[100s]) > 10", keep_firing_for: 15s}
      - {alert: Subquery, expr: "min_over_time(sum(kminion_kafka_consumer_group_topic_lag)[50s:15s]) > 1000"}
      - {alert: Stalled, expr: "delta(kafka_consumergroup_current_offset_sum[50s]) == 0 and kafka_consumergroup_lag_sum > 0"}
      - {alert: Highest, expr: "topk(1, kafka_consumergroup_lag_sum) > 500", for: 45s}
  - name: alerts
    rules:
      - {alert: OfAlerts, expr: 'count(ALERTS{alertname=~"For|Recorded", alertstate="firing"}) > 1'}
