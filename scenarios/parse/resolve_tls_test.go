package parse

import "testing"

func TestStrimziEncryptsReplicationAndWarnsUntilClientsChooseAProtocol(t *testing.T) {
	t.Parallel()
	files := map[string]string{
		"x": "kind: Kafka\nmetadata: {name: k}\nspec: {kafka: {replicas: 3, listeners: [{name: tls, tls: true}]}}\n",
	}
	countWarnings := func(config string) int {
		s, problems := parseWithFiles(`
scenario: s
duration: 10 s
cluster: {from: x}
topics: [{name: t, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KiB, config: {`+config+"}}]", files)
		if len(problems) > 0 || !s.Clusters[0].Config.ReplicationTLS {
			t.Fatalf("replication is not encrypted: %v", problems)
		}
		return len(s.Warnings)
	}
	if without, with := countWarnings("acks: all"), countWarnings("security.protocol: SSL"); without != with+1 {
		t.Errorf("%d warnings without security.protocol and %d with it", without, with)
	}
}
