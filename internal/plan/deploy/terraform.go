package deploy

import (
	"fmt"
	"maps"
	"math"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/sim/unit"
)

const mskClusterFormat = `
terraform {
  required_providers {
    aws = { source = "hashicorp/aws" }
  }
}

variable "subnet_ids" {
  description = "%[2]d subnets, each in a different zone"
  type        = list(string)
}

variable "security_group_ids" {
  type = list(string)
}

variable "kafka_version" {
  description = "One of the versions from: aws kafka list-kafka-versions"
  default     = %[3]s
}

resource "aws_msk_configuration" "%[1]s" {
  name              = "%[1]s"
  server_properties = <<-PROPERTIES
%[4]s  PROPERTIES
}

resource "aws_msk_cluster" "%[1]s" {
  cluster_name           = "%[1]s"
  kafka_version          = var.kafka_version
  number_of_broker_nodes = %[5]d
%[6]s
  broker_node_group_info {
    instance_type   = %[7]s
    client_subnets  = slice(var.subnet_ids, 0, %[2]d)
    security_groups = var.security_group_ids
%[8]s  }

  encryption_info {
    encryption_in_transit {
      client_broker = "%[9]s"
      in_cluster    = %[10]t
    }
  }

  configuration_info {
    arn      = aws_msk_configuration.%[1]s.arn
    revision = aws_msk_configuration.%[1]s.latest_revision
  }
}
`

const mskStorageFormat = `
    storage_info {
      ebs_storage_info {
        volume_size = %d
%s      }
    }
`

const mskThroughputFormat = `
        provisioned_throughput {
          enabled           = true
          volume_throughput = %.0f
        }
`

const mskTopicFormat = `resource "aws_msk_topic" "%s" {
  cluster_arn        = aws_msk_cluster.%s.arn
  name               = %s
  partition_count    = %d
  replication_factor = %d

  configs = jsonencode({
%s  })
}
`

// Terraform returns a Terraform module for an MSK cluster.
func (c *Cluster) Terraform() []File {
	mode := ""
	if c.isTiered() {
		mode = "  storage_mode           = \"TIERED\"\n"
	}
	clientBroker := "TLS"
	if _, hasPlaintext := c.clientProtocols(); hasPlaintext {
		clientBroker = "TLS_PLAINTEXT"
	}
	main := c.header() +
		fmt.Sprintf(mskClusterFormat, c.name(), c.Demand.Zones, quoteHCL(c.kafkaVersion()), c.mskProperties(),
			c.Plan.Brokers, mode,
			quoteHCL(c.Plan.Machine.Name), c.mskStorage(), clientBroker, c.Spec.Clusters[0].Config.ReplicationTLS)
	var topics []string
	for i := range c.Spec.Topics {
		t := &c.Spec.Topics[i]
		topics = append(topics, fmt.Sprintf(mskTopicFormat, resourceName(t.Name), c.name(), quoteHCL(t.Name),
			t.Partitions, t.ReplicationFactor, c.topicSettings(t).hcl()))
	}
	return []File{{"main.tf", main}, {"topics.tf", strings.Join(topics, "\n")}}
}

func (c *Cluster) mskStorage() string {
	disk := c.Plan.Disk
	throughput := ""
	if disk.Volume == nil {
		return ""
	}
	if disk.Throughput > disk.Volume.Throughput {
		throughput = fmt.Sprintf(mskThroughputFormat, math.Ceil(float64(disk.Throughput)/float64(unit.MiB)))
	}
	return fmt.Sprintf(mskStorageFormat, int64(disk.Size/unit.GiB), throughput)
}

func (c *Cluster) mskProperties() string {
	// This is MSK's default, and keeps the configuration from being empty.
	s := settings{"auto.create.topics.enable": "false"}.configurable(&c.platform().Broker)
	maps.Copy(s, c.brokerSettings())
	var lines strings.Builder
	for _, name := range s.names() {
		value := quoteHCL(s[name]) // The escapes keep the value on one line.
		fmt.Fprintf(&lines, "    %s=%s\n", name, value[1:len(value)-1])
	}
	return lines.String()
}

// hcl formats the settings as the aligned lines of an object.
func (s settings) hcl() string {
	var b strings.Builder
	width := 0
	for _, name := range s.names() {
		width = max(width, len(quoteHCL(name)))
	}
	for _, name := range s.names() {
		fmt.Fprintf(&b, "    %-*s = %s\n", width, quoteHCL(name), quoteHCL(s[name]))
	}
	return b.String()
}

// quoteHCL returns a string literal in which Terraform interpolates nothing.
func quoteHCL(text string) string {
	return strings.NewReplacer("${", "$${", "%{", "%%{").Replace(strconv.Quote(text))
}
