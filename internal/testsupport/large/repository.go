package large

import (
	"fmt"
	"iter"
	"math/rand/v2"
	"strings"
)

// filesPerService is the size of a service in Repository. 50,000 files make about 300 services.
const filesPerService = 165

// Repository yields the paths and texts of a monorepo with about fileCount files and ten environments. It
// has a Strimzi cluster with Kustomize overlays, a Helm chart with a values file for each environment,
// topics in Terraform with tfvars, and services in four languages. Half of the services use Kafka, and one
// in ten of those has a weak acks setting. The same seed gives the same files.
func Repository(seed uint64, fileCount int) iter.Seq2[string, string] {
	return func(yield func(path, text string) bool) {
		g := repository{random: rand.New(rand.NewPCG(seed, 0)), yield: yield}
		var clients []string
		for i := range max(2, fileCount/filesPerService) {
			s := service{name: fmt.Sprintf("%s-%d", g.word(), i), usesKafka: i%2 == 0, isWeak: i%20 == 0 || i%100 == 14}
			g.addService(s, i/2)
			if s.usesKafka {
				clients = append(clients, s.name)
			}
		}
		g.addKustomize(clients)
		g.addChart()
		g.addTerraform()
		for g.count < fileCount && !g.isStopped {
			g.add(fmt.Sprintf("docs/page-%d.md", g.count), g.repeat(40, "The %s service stores each %s.\n"))
		}
	}
}

var environments = []string{"dev", "test", "qa", "uat", "perf", "staging", "prod-eu", "prod-us", "prod-ap", "prod-sa"}

type repository struct {
	random    *rand.Rand
	yield     func(path, text string) bool
	count     int
	isStopped bool
}

type service struct {
	name              string
	usesKafka, isWeak bool
}

// choose returns weak for a service that can lose records, and safe for any other.
func (s service) choose(weak, safe string) string {
	if s.isWeak {
		return weak
	}
	return safe
}

func (g *repository) add(path, text string) {
	g.count++
	g.isStopped = g.isStopped || !g.yield(path, text)
}

func (g *repository) word() string {
	words := [...]string{
		"order", "invoice", "parcel", "ledger", "quote", "refund", "basket", "tariff", "route", "claim", "stock",
		"voucher",
	}
	return words[g.random.IntN(len(words))]
}

// repeat returns n copies of a format, each with two new identifiers.
func (g *repository) repeat(n int, format string) string {
	var text strings.Builder
	for i := range n {
		fmt.Fprintf(&text, format, fmt.Sprint(g.word(), i), g.word())
	}
	return text.String()
}

func (g *repository) addService(s service, number int) {
	root := "services/" + s.name + "/"
	end := g.count + filesPerService - 2
	var sourcePath, function string
	switch number % 5 {
	case 0, 1:
		g.addJavaService(root, s)
		sourcePath = "src/main/java/shop/Part%d.java"
		function = "  long %s(List<Item> items) {\n    return items.stream().filter(i -> i.is(\"%s\")).count();\n  }\n"
	case 2:
		g.addGoService(root, s)
		sourcePath = "internal/part%d.go"
		function = "func %s(items []Item) bool {\n\treturn slices.Contains(items, Item{Kind: %q})\n}\n\n"
	case 3:
		g.addPythonService(root, s)
		sourcePath = "app/part%d.py"
		function = "def %s(items, callbacks):\n    return [item for item in items if item.kind == %q]\n\n"
	default:
		g.addNodeService(root, s)
		sourcePath = "src/part%d.ts"
		function = "export function %s(items: Item[]) {\n  return items.filter((item) => item.kind === %q);\n}\n"
	}
	g.add(root+".gitignore", "*.log\n*.class\n/out/\n.cache/\ncoverage/**\n")
	g.add(root+"api/openapi.yaml",
		"openapi: 3.0.0\npaths:\n"+g.repeat(100, "  /%s:\n    get:\n      summary: Lists each %s.\n"))
	g.add(root+"monitoring/dashboard.json", `{"panels": [`+
		g.repeat(400, `{"title": %q, "targets": [{"expr": "sum(kafka_consumer_lag{topic='%s'})"}]},`+"\n")+"{}]}\n")
	for g.count < end {
		if g.count%10 == 0 {
			g.add(fmt.Sprintf("%sfixtures/case%d.json", root, g.count),
				"{\n"+g.repeat(50, "  %q: %q,\n")+"  \"packs\": 1\n}\n")
		} else {
			g.add(root+fmt.Sprintf(sourcePath, g.count), g.repeat(10+g.random.IntN(50), function))
		}
	}
}

func (g *repository) addJavaService(root string, s service) {
	settings := "spring:\n  application:\n    name: " + s.name + "\n"
	dependencies := g.repeat(25, "<dependency><artifactId>%s</artifactId><groupId>%s</groupId></dependency>\n")
	if s.usesKafka {
		dependencies += "<dependency><artifactId>spring-kafka</artifactId><version>3.2.4</version></dependency>\n"
		settings += fmt.Sprintf("  kafka:\n    bootstrap-servers: ${KAFKA_BOOTSTRAP_SERVERS}\n    template:\n"+
			"      default-topic: %s\n"+
			"    producer:\n      acks: %s\n    consumer:\n      group-id: %[1]s\n", s.name, s.choose("1", "all"))
	}
	g.add(root+"pom.xml", "<project><dependencies>\n"+dependencies+"</dependencies></project>\n")
	g.add(root+"src/main/resources/application.yml",
		settings+"app:\n"+g.repeat(60, "  %s:\n    url: ${BASE_URL:http://%s}\n"))
	for _, profile := range []string{"dev", "staging", "prod"} {
		g.add(root+"src/main/resources/application-"+profile+".yml",
			"app:\n"+g.repeat(15, "  %s:\n    url: https://%s\n"))
	}
}

func (g *repository) addGoService(root string, s service) {
	modules := g.repeat(40, "require example.com/%s/%s v1.2.3\n")
	if s.usesKafka {
		modules += "require github.com/segmentio/kafka-go v0.4.47\n"
		g.add(root+"events.go", fmt.Sprintf("package main\n\nimport \"github.com/segmentio/kafka-go\"\n\n"+
			"func newWriter() *kafka.Writer {\n\treturn &kafka.Writer{\n\t\tTopic: %q,\n"+
			"\t\tRequiredAcks: kafka.%s,\n\t}\n}\n", s.name, s.choose("RequireOne", "RequireAll")))
	}
	g.add(root+"go.mod", "module example.com/"+s.name+"\n\n"+modules)
}

func (g *repository) addPythonService(root string, s service) {
	requirements := g.repeat(20, "%s-%s>=1.0\n")
	locked := g.repeat(3000, "[[package]]\nname = \"%s-%s\"\nversion = \"1.0.0\"\n\n")
	if s.usesKafka {
		requirements += "confluent-kafka>=2.3\n"
		locked += "[[package]]\nname = \"confluent-kafka\"\nversion = \"2.5.0\"\n"
		g.add(root+"app/events.py", fmt.Sprintf("import os\nfrom confluent_kafka import Producer\n\n"+
			"producer = Producer({\n    'bootstrap.servers': os.environ['KAFKA_BOOTSTRAP_SERVERS'],\n"+
			"    'acks': '%s',\n})\nproducer.produce(%q, b'')\n", s.choose("1", "all"), s.name))
	}
	g.add(root+"requirements.txt", requirements)
	g.add(root+"uv.lock", locked)
}

func (g *repository) addNodeService(root string, s service) {
	client := "express"
	if s.usesKafka {
		client = "kafkajs"
		g.add(root+"src/events.ts",
			fmt.Sprintf("import { Kafka } from 'kafkajs';\n\nconst producer = new Kafka({ brokers: ['kafka:9092'] "+
				"}).producer();\n"+
				"export const publish = (messages) => producer.send({ topic: %q, acks: %s, messages });\n", s.name,
				s.choose("1", "-1")))
	}
	g.add(root+"package.json", fmt.Sprintf(`{"name": %q, "dependencies": {%q: "^2.2.0"}}`, s.name, client))
	entry := "  \"node_modules/%s-%s\": {\n    \"version\": \"1.0.0\",\n    \"integrity\": \"sha512-" +
		strings.Repeat("A", 88) + "\"\n  },\n"
	g.add(root+"package-lock.json",
		"{\"packages\": {\n"+g.repeat(5000, entry)+"  \"node_modules/"+client+"\": {\"version\": \"2.2.4\"}\n}}\n")
}

const strimziCluster = `apiVersion: kafka.strimzi.io/v1beta2
kind: Kafka
metadata:
  name: main
spec:
  kafka:
    version: 3.9.0
    replicas: 3
    rack: {topologyKey: topology.kubernetes.io/zone}
    config:
      default.replication.factor: 3
      min.insync.replicas: 2
    storage: {type: persistent-claim, size: 500Gi}
  zookeeper:
    replicas: 3
`

const strimziTopic = `apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: %s
  labels: {strimzi.io/cluster: main}
spec:
  partitions: 6
  replicas: %d
`

const deployment = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: %s
spec:
  replicas: %s
  template:
    spec:
      containers:
        - name: %[1]s
          image: registry.example.com/%[1]s:1.0
          env:
            - name: KAFKA_BOOTSTRAP_SERVERS
              value: main-kafka-bootstrap:9092
%[3]s`

func (g *repository) addKustomize(clients []string) {
	resources := []string{"resources:", "kafka.yaml"}
	g.add("deploy/base/kafka.yaml", strimziCluster)
	for i, name := range clients {
		replicas := 3
		if i%50 == 1 {
			replicas = 1
		}
		g.add("deploy/base/topics/"+name+".yaml", fmt.Sprintf(strimziTopic, name, replicas))
		g.add("deploy/base/apps/"+name+".yaml",
			fmt.Sprintf(deployment, name, "2", g.repeat(10, "            - name: APP_%s\n              value: %s\n")))
		resources = append(resources, "topics/"+name+".yaml", "apps/"+name+".yaml")
	}
	g.add("deploy/base/kustomization.yaml", strings.Join(resources, "\n  - ")+"\n")
	for i, name := range environments {
		folder := "deploy/overlays/" + name + "/"
		g.add(folder+"kustomization.yaml",
			"namespace: "+name+"\nresources:\n  - ../../base\npatches:\n  - path: kafka.yaml\n")
		g.add(folder+"kafka.yaml",
			fmt.Sprintf("apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata:\n  name: main\n"+
				"spec:\n  kafka:\n    replicas: %d\n    config:\n      min.insync.replicas: %d\n", 3+3*(i/6),
				1+min(1, i%4)))
	}
}

func (g *repository) addChart() {
	g.add("charts/gateway/Chart.yaml", "apiVersion: v2\nname: gateway\nversion: 1.0.0\n")
	g.add("charts/gateway/values.yaml", "replicas: 2\nacks: all\n")
	g.add("charts/gateway/templates/deployment.yaml", fmt.Sprintf(deployment, "gateway", "{{ .Values.replicas }}",
		"            - name: SPRING_KAFKA_PRODUCER_ACKS\n              value: {{ .Values.acks | quote }}\n"))
	for i, name := range environments {
		g.add("charts/gateway/values-"+name+".yaml",
			fmt.Sprintf("replicas: %d\nacks: %s\n", 1+i, service{isWeak: i%3 == 0}.choose("1", "all")))
	}
}

func (g *repository) addTerraform() {
	g.add("terraform/topics.tf", `variable "replication_factor" { default = 3 }
variable "topics" { default = {} }

resource "kafka_topic" "shared" {
  for_each           = var.topics
  name               = "shared-${each.key}"
  partitions         = each.value.partitions
  replication_factor = var.replication_factor
  config             = { "retention.ms" = each.value.days * 86400000 }
}
`)
	topics := g.repeat(30, "  %s-%s = { partitions = 3, days = 7 }\n")
	for i, name := range environments {
		g.add("terraform/"+name+".tfvars",
			fmt.Sprintf("replication_factor = %d\ntopics = {\n%s}\n", min(3, 1+i), topics))
	}
}
