package repository

import (
	"maps"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/internal/scanner/environment"
	"github.com/kafkasim/kafkasim/internal/scanner/folder"
)

func TestInstallersLeaveADoubt(t *testing.T) {
	t.Parallel()
	const (
		cluster = "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: main}\n" +
			"spec: {kafka: {replicas: 1}}\n"
		topic = "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\nmetadata: {name: orders}\n" +
			"spec: {replicas: 3}\n"
		client = "bootstrap.servers=kafka:9092\nacks=1\n"
	)
	tilt := map[string]string{
		"Tiltfile": "k8s_yaml(['./brokers/kafka.yaml'])\n", "brokers/kafka.yaml": cluster, "topics/orders.yaml": topic,
	}
	mount := map[string]string{
		"docker/producer.properties": client, "config/producer.properties": client,
		"compose.dev.yml": "services:\n  shop:\n    image: shop\n" +
			"    volumes: [./docker/producer.properties:/app/kafka.properties]\n",
	}
	for name, c := range map[string]struct {
		files      map[string]string
		name, text string
		want       []string // the environments that are in doubt as a whole
	}{
		"Tilt":                 {tilt, "README.md", "", []string{"local-files"}},
		"Tilt and a script":    {tilt, "deploy.sh", "kubectl apply -f $ROOT/brokers/\n", nil},
		"Tilt with everything": {tilt, "topics/orders.yaml", "", nil},
		"Tilt and a site":      {tilt, "prod-eu/orders.yaml", topic, nil},
		"mount":                {mount, "Dockerfile", "COPY config .\n", []string{"local-files"}},
		"mount and an image":   {mount, "Dockerfile", "COPY . /app\n", nil},
	} {
		texts := maps.Clone(c.files)
		texts[c.name] = c.text
		if got := findDoubtfulEnvironments(t, texts); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func findDoubtfulEnvironments(t *testing.T, texts map[string]string) (names []string) {
	t.Helper()
	roots := []string{writeScannedFiles(t, texts)}
	repo, err := Scan(t.Context(), roots, folder.Tree{}, readUpToLimit, func(string) bool { return false })
	if err != nil {
		t.Fatal(err)
	}
	files, notes, err := repo.Resolve(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	all, err := environment.Discover(t.Context(), files, notes, environment.Options{Roots: roots})
	if err != nil || all[0].Kind != environment.Production {
		t.Fatalf("got the environments %v and the error %v, want production first", all, err)
	}
	for _, e := range all {
		if e.Doubt("") != "" {
			names = append(names, e.Name)
		}
	}
	return names
}
