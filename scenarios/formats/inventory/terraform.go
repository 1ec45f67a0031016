package inventory

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/stage"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// maxModuleDepth limits the nesting of local modules, which may call each other in a cycle.
const maxModuleDepth = 3

// importTerraform imports the MSK clusters and the topics of each Terraform module. A module that
// another one calls is imported once per call, with the inputs of that call.
func (r *reader) importTerraform() {
	firstTopic := len(r.Topics)
	roots, modules := r.findTerraformModules()
	for _, m := range roots {
		r.importRootModule(m, modules)
	}
	if len(roots) == 0 {
		for _, m := range modules {
			r.note(configfile.Location{File: m.directory}, true,
				"not read: the Terraform modules call each other in a cycle")
		}
	}
	r.claimFilesOfTopics(firstTopic)
}

// findTerraformModules returns the modules that may concern Kafka. roots holds those that no other one calls.
func (r *reader) findTerraformModules() (roots, modules []*terraformModule) {
	isSeen := map[string]bool{}
	files := r.newTerraformFiles()
	for range maxModuleDepth { // A caller supplies inputs even if it does not mention Kafka.
		for _, f := range r.terraform {
			dir := path.Dir(f.Path)
			if !isSeen[dir] && (clue.ContainsAny(f.Text, "kafka", "msk", "redpanda") ||
				slices.ContainsFunc(localModulesIn(f), func(called string) bool { return isSeen[called] })) {
				isSeen[dir] = true
				modules = append(modules, r.newTerraformModule(dir, files))
			}
		}
	}
	isCalled := map[*terraformModule]bool{}
	for _, m := range modules {
		for _, b := range m.blocks {
			isCalled[m.calledModule(b, modules)] = true
		}
	}
	return filter(modules, func(m *terraformModule) bool { return !isCalled[m] }), modules
}

// importModuleCall imports each instance of a local module. Its clusters get the name of the call.
func (r *reader) importModuleCall(
	caller *terraformModule,
	call *hclsyntax.Block,
	modules []*terraformModule,
	depth int,
) {
	before := len(r.Clusters)
	isCalled := false
	importInstance := func() {
		isCalled = true
		r.importTerraformModule(caller.calledModule(call, modules).withInputs(caller, call), modules, depth+1)
	}
	if depth >= maxModuleDepth || !caller.forEachInstance(call, importInstance) {
		r.note(locationOf(call.TypeRange), true,
			"the instances of module %s depend on values that are not in the files; "+
				"pass the output of `kafka-topics --describe`", call.Labels[0])
	} else if !isCalled && caller.isOptional(call) {
		r.optionalClusters = append(r.optionalClusters, importInstance)
	}
	if len(r.Clusters) == before+1 {
		r.Clusters[before].Name = call.Labels[0]
	}
}

func resourceType(b *hclsyntax.Block) string {
	if b.Type != "resource" || len(b.Labels) != 2 {
		return ""
	}
	return b.Labels[0]
}

func (r *reader) importTerraformModule(m *terraformModule, modules []*terraformModule, depth int) {
	var configurations, used []*hclsyntax.Block
	var clusterNames []string
	for _, b := range m.blocks {
		if resourceType(b) == "aws_msk_configuration" {
			configurations = append(configurations, b)
		}
	}
	for _, b := range m.blocks {
		switch kind := resourceType(b); {
		case m.calledModule(b, modules) != nil:
			r.importModuleCall(m, b, modules, depth)
		case kind == "aws_msk_cluster" || (b.Type == "module" && len(b.Labels) == 1 &&
			findAttribute(b.Body, "number_of_broker_nodes", "broker_per_zone") != nil):
			configuration := m.configurationOf(b, configurations)
			used = append(used, configuration)
			clusterNames = append(clusterNames, b.Labels[len(b.Labels)-1])
			importCluster := func() {
				r.importMSKCluster(m, b, configuration)
				r.importModuleTopics(m, b)
			}
			if !m.isDisabled(b) {
				importCluster()
			} else if m.isOptional(b) {
				r.optionalClusters = append(r.optionalClusters, importCluster)
			}
		default:
			r.importTerraformBlock(m, b)
		}
	}
	for _, b := range configurations {
		switch {
		case slices.Contains(used, b) || m.isDisabled(b):
		case slices.Contains(clusterNames, b.Labels[1]):
			const text = "this configuration is not applied, because its cluster has no configuration_info that refers to it"
			r.Notes = AppendNote(r.Notes, Note{Location: locationOf(b.TypeRange), Text: text, NeedsAction: true})
		default: // Its cluster is defined elsewhere.
			r.importMSKCluster(m, b, b)
		}
	}
}

// isOptional reports whether the number of instances of a block is computed, and no caller has turned it off.
func (m *terraformModule) isOptional(b *hclsyntax.Block) bool {
	instances := findAttribute(withoutBlocks(b), "count", "for_each")
	return instances != nil && len(instances.Variables()) > 0 &&
		!m.usesFalseArgument(instances, map[hclsyntax.Expression]bool{})
}

// usesFalseArgument reports whether an expression depends on an input for which a caller passes a literal false.
func (m *terraformModule) usesFalseArgument(e hclsyntax.Expression, isSeen map[hclsyntax.Expression]bool) bool {
	if e == nil || isSeen[e] {
		return false
	}
	isSeen[e] = true
	return slices.ContainsFunc(e.Variables(), func(v hcl.Traversal) bool {
		names := append(referenceOf(&hclsyntax.ScopeTraversalExpr{Traversal: v}), "")
		if a := m.arguments[names[1]]; a != nil && names[0] == "var" {
			return (len(a.Expr.Variables()) == 0 && textOf(m.evaluate(a.Expr)) == "false") ||
				m.caller.usesFalseArgument(a.Expr, isSeen)
		}
		return m.usesFalseArgument(m.definitions[names[0]+"."+names[1]], isSeen)
	})
}

// importOptionalClusters imports the clusters that are turned off if the files define nothing else for Kafka, and no
// environment has chosen that. The module is then for others to apply, and its cluster is all there is to judge.
func (r *reader) importOptionalClusters() {
	if len(r.Clusters)+len(r.Topics)+len(r.Programs) > 0 ||
		slices.ContainsFunc(r.files, func(f File) bool { return f.Module != "" }) {
		return
	}
	for len(r.optionalClusters) > 0 { // A module may add further ones.
		importCluster := r.optionalClusters[0]
		r.optionalClusters = r.optionalClusters[1:]
		importCluster()
	}
	for _, c := range r.Clusters {
		c.Assumptions = append(c.Assumptions,
			"The cluster is optional and has a count of 0. It is audited as if it were turned on.")
	}
}

// importTerraformBlock imports a block that does not depend on others.
func (r *reader) importTerraformBlock(m *terraformModule, b *hclsyntax.Block) {
	format, isTopic := terraformTopicFormat(resourceType(b))
	switch kind := resourceType(b); {
	case m.isDisabled(b):
	case b.Type == "module":
		r.checkModuleSource(m, b)
		if m.callsMachineModule(b) {
			r.importVirtualMachines(m, b)
		}
	case kind == "aiven_kafka":
		r.importAivenService(m, b)
	case kind == "confluent_kafka_cluster":
		r.importHostedCluster(m, b, confluentCloud)
	case kind == "google_managed_kafka_cluster":
		r.importHostedCluster(m, b, googleManagedKafka)
	case isVirtualMachine(b):
		r.importVirtualMachines(m, b)
	case kind == "aws_msk_serverless_cluster":
		r.note(locationOf(b.TypeRange), false, "MSK Serverless is not supported, because its brokers are not visible")
	case isTopic && !m.forEachInstance(b, func() { r.importTerraformTopic(m, b, format.platform) }):
		r.note(locationOf(b.TypeRange), format.platform.fixed == "", unknownTopicsText)
	}
}

// newCluster returns the cluster of a resource. Without a name on its platform, it is called by its address if its
// label alone means nothing.
func (m *terraformModule) newCluster(b *hclsyntax.Block) *Cluster {
	c := &Cluster{Name: b.Labels[len(b.Labels)-1], Location: locationOf(b.TypeRange)}
	keys := []string{"cluster_name", "service_name", "display_name", "cluster_id"}
	name := m.attribute(withoutBlocks(b), keys...).Value
	// The module also serves others.
	isForOneStage := stage.IsNonProduction(name) && slices.ContainsFunc(keys, func(key string) bool {
		return b.Body.Attributes[key] != nil && len(b.Body.Attributes[key].Expr.Variables()) > 0
	})
	if name != "" && !strings.Contains(name, "${") && !isForOneStage {
		c.DeployedName = name
	} else if c.Name == "cluster" || c.Name == "this" {
		c.DeployedName = cmp.Or(resourceType(b), b.Type) + "." + c.Name
	}
	return c
}

// importHostedCluster imports the cluster of a service that chooses the number of brokers itself.
func (r *reader) importHostedCluster(m *terraformModule, b *hclsyntax.Block, p platform) {
	c := m.newCluster(b)
	c.Format = p.name
	if m.attribute(b.Body, "availability").Value != "SINGLE_ZONE" {
		c.RackAwareness = Property{Value: "true", Location: c.Location}
	}
	c.applyPlatform(p, nil)
	r.addCluster(c)
}

// isDisabled reports whether a resource or module has no instances.
func (m *terraformModule) isDisabled(b *hclsyntax.Block) bool {
	return m.attribute(withoutBlocks(b), "count").Value == "0"
}

func (r *reader) importAivenService(m *terraformModule, b *hclsyntax.Block) {
	var settings []Property
	for _, config := range b.Body.Blocks {
		settings = append(settings, m.blockSettings(config, "kafka")...)
	}
	c := m.newCluster(b)
	c.Version = m.attribute(b.Body, "kafka_version")
	r.addAivenCluster(c, m.attribute(b.Body, "plan"), settings)
}

// blockSettings returns the attributes of the blocks of some types in a block, apart from those that are null.
func (m *terraformModule) blockSettings(b *hclsyntax.Block, types ...string) (all []Property) {
	for _, nested := range b.Body.Blocks {
		for _, a := range sortedAttributes(nested.Body) {
			if !slices.Contains(types, nested.Type) {
				break
			}
			if p := m.attribute(nested.Body, a.Name); p.Value != "" {
				all = append(all, p)
			}
		}
	}
	return all
}

// configurationOf returns the aws_msk_configuration that a cluster refers to, or nil. A module call without a reference
// is its own configuration.
func (m *terraformModule) configurationOf(
	cluster *hclsyntax.Block,
	configurations []*hclsyntax.Block,
) *hclsyntax.Block {
	pending := configurationSelectors(cluster)
	if len(pending) == 0 && cluster.Type == "module" {
		return cluster
	}

	for i := 0; i < len(pending); i++ {
		for _, variable := range pending[i].Variables() {
			names := append(referenceOf(&hclsyntax.ScopeTraversalExpr{Traversal: variable}), "")
			isNamed := func(b *hclsyntax.Block) bool { return slices.Equal(b.Labels, names[:2]) }
			if configuration, isFound := lists.Find(configurations, isNamed); isFound {
				return configuration
			}
			if definition := m.definitions[names[0]+"."+names[1]]; definition != nil {
				pending = lists.AppendNew(pending, definition)
			}
		}
	}
	return nil
}

// configurationSelectors returns the expressions with which a cluster selects its configuration, the ARN first.
func configurationSelectors(cluster *hclsyntax.Block) []hclsyntax.Expression {
	all := []hclsyntax.Expression{findAttribute(cluster.Body, "configuration_arn")}
	for _, b := range cluster.Body.Blocks {
		if b.Type == "configuration_info" || slices.Contains(b.Labels, "configuration_info") {
			all = append(all, findAttribute(b.Body, "arn"), findAttribute(b.Body, "for_each"))
		}
	}
	return slices.DeleteFunc(all, func(e hclsyntax.Expression) bool { return e == nil })
}

// importMSKCluster imports an aws_msk_cluster, or a call of the MSK module of terraform-aws-modules
// or Cloud Posse. configuration is the block that has its broker settings, and may be nil.
func (r *reader) importMSKCluster(m *terraformModule, b, configuration *hclsyntax.Block) {
	c := m.newCluster(b)
	c.Format = FormatMSK
	c.Controllers = countAt(usualReplicas, c.Location)
	c.RackAwareness = Property{Value: "true", Location: c.Location}
	c.Version = m.attribute(b.Body, "kafka_version")
	c.Brokers = m.attribute(b.Body, "number_of_broker_nodes")
	c.RackCount = m.length(findAttribute(b.Body, "client_subnets", "broker_node_client_subnets", "subnet_ids"))
	c.InstanceType = m.attribute(b.Body, "instance_type", "broker_node_instance_type", "broker_instance_type")
	c.ZooKeeper = zooKeeperOfMSK(c.Version)
	c.DiskThroughput = withUnit(m.attribute(b.Body, "volume_throughput"), "MiB/s")

	perZone, _ := Count(m.attribute(b.Body, "broker_per_zone"))
	if zones, _ := Count(c.RackCount); perZone*zones > 0 {
		c.Brokers = countAt(perZone*zones, m.attribute(b.Body, "broker_per_zone").Location)
		c.Brokers.Basis = "the brokers of all zones"
	}
	r.checkSubnetsOfMSK(c)
	c.deriveZonesOfMSK()

	size := m.attribute(b.Body, "volume_size", "ebs_volume_size", "broker_volume_size")
	if e := findAttribute(b.Body, "broker_node_storage_info"); e != nil {
		size = m.nestedValue(e, "ebs_storage_info", "volume_size")
	}
	size.Value += "Gi"
	c.DiskSize = sumOfSizes(size)

	storageMode := m.attribute(b.Body, "storage_mode").Value
	if strings.Contains(c.InstanceType.Value+c.Version.Value+storageMode, unresolvedValue) {
		c.Assumptions = append(c.Assumptions,
			"MSK's instance type, version or storage mode could not be read. "+
				"Unless they show otherwise, the defaults of Standard brokers without tiered storage are assumed.")
	}

	switch p := m.attribute(b.Body, "client_broker", "encryption_in_transit_client_broker"); p.Value {
	case "TLS":
		c.TLSOnly = p.Location
	case "": // TLS is MSK's default.
		c.TLSOnly = c.Location
	}
	isPlaintext := m.attribute(b.Body, "in_cluster", "encryption_in_transit_in_cluster",
		"encryption_in_cluster").Value == "false"
	c.applyPlatform(amazonMSK(c, storageMode == "TIERED", isPlaintext), r.mskSettings(m, c, b, configuration))
	r.addCluster(c)
}

// checkSubnetsOfMSK reports brokers that MSK cannot divide equally among the subnets.
func (r *reader) checkSubnetsOfMSK(c *Cluster) {
	brokers, _ := Count(c.Brokers)
	subnets, _ := Count(c.RackCount)
	if subnets == 0 || brokers%subnets == 0 {
		return
	}

	text := "MSK rejects this number of brokers; use a multiple of the " + c.RackCount.Value + " subnets"
	r.Notes = AppendNote(r.Notes, Note{Location: c.Brokers.Location, Text: text, NeedsAction: true})
	c.Hazards = append(c.Hazards, Hazard{Location: c.Brokers.Location, Text: text, IsCertain: true})
}

// nestedValue returns the value at a path of keys in nested object literals.
func (m *terraformModule) nestedValue(e hclsyntax.Expression, keys ...string) Property {
	if len(keys) == 0 {
		return m.property("", e)
	}
	if object, ok := m.definitionOf(e).(*hclsyntax.ObjectConsExpr); ok {
		for _, item := range object.Items {
			if textOf(m.evaluate(item.KeyExpr)) == keys[0] {
				return m.nestedValue(item.ValueExpr, keys[1:]...)
			}
		}
	}
	return Property{}
}

// mskSettings returns the custom configuration of a cluster. If it cannot be evaluated, the settings
// that matter most are returned as unresolved.
func (r *reader) mskSettings(m *terraformModule, c *Cluster, cluster, configuration *hclsyntax.Block) []Property {
	unread := cmp.Or(configurationSelectors(cluster)...)
	if configuration != nil {
		unread = findAttribute(configuration.Body, "server_properties", "configuration_server_properties", "properties")
		if unread == nil {
			return nil
		}
		if all, ok := m.settings(unread); ok {
			r.imported[configuration.TypeRange.Filename] = true
			if parts := m.partsOfFile(unread); len(parts) > 0 { // The file is not another cluster.
				c.Files = append(c.Files, parts[0].Range().Filename)
			}
			return all
		}
	}
	if unread == nil {
		return nil
	}
	r.note(locationOf(unread.Range()), false, "the broker settings depend on values that only Terraform can evaluate")
	return unresolvedSettings(locationOf(unread.Range()), defaultReplicasSetting, minISRSetting, uncleanSetting)
}

func unresolvedSettings(at configfile.Location, names ...string) (all []Property) {
	for _, name := range names {
		all = append(all, Property{Name: name, Value: unresolvedValue, Location: at})
	}
	return all
}

func (r *reader) importTerraformTopic(m *terraformModule, b *hclsyntax.Block, p platform) {
	own := withoutBlocks(b)
	t := Topic{
		Name:              m.attribute(own, strings.Fields(topicNameKeys)...).Value,
		Location:          locationOf(b.TypeRange),
		Partitions:        m.attribute(own, strings.Fields(partitionsKeys)...),
		ReplicationFactor: m.attribute(own, strings.Fields(replicasKeys)...),
	}
	t.Partitions.Name = "partitions"
	t.ReplicationFactor.Name = "replication_factor"
	if t.Name == unresolvedValue {
		t.Name = ""
		r.note(t.Location, false, "the topic's name cannot be evaluated, so it is called %s", b.Labels[1])
	}
	t.Name = cmp.Or(t.Name, b.Labels[1])
	if e := findAttribute(own, strings.Fields(topicSettingsKeys)...); e != nil {
		var ok bool
		if t.Settings, ok = m.settings(e); !ok {
			t.Settings = unresolvedSettings(locationOf(e.Range()), minISRSetting)
		}
	}
	for _, setting := range m.blockSettings(b, strings.Fields(topicSettingsKeys)...) {
		setting, _ = r.asTopicSetting(setting)
		t.Settings = append(t.Settings, setting)
	}
	p.applyTo(&t)
	r.addTopic(t)
}

// importModuleTopics imports the topics input of the MSK module of terraform-aws-modules.
func (r *reader) importModuleTopics(m *terraformModule, b *hclsyntax.Block) {
	topics, _ := m.definitionOf(findAttribute(b.Body, "topics")).(*hclsyntax.ObjectConsExpr)
	if topics == nil {
		return
	}
	for _, item := range topics.Items {
		configs := m.nestedValue(item.ValueExpr, "configs")
		settings, _ := configfile.Read(configs.Value, configs.Location) // Invalid JSON has no settings.
		r.addTopic(Topic{
			Name:              cmp.Or(m.nestedValue(item.ValueExpr, "name").Value, textOf(m.evaluate(item.KeyExpr))),
			ClusterName:       b.Labels[0],
			Location:          locationOf(item.KeyExpr.Range()),
			Partitions:        m.nestedValue(item.ValueExpr, "partition_count"),
			ReplicationFactor: m.nestedValue(item.ValueExpr, "replication_factor"),
			Settings:          settings,
		})
	}
}
