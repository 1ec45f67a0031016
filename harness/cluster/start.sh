# The entry point of a Kafka node's container, for any image. It formats the data directory on the
# first start and then execs Kafka.
#
#   sh start.sh CLUSTER_ID RELEASE ELR_LEVEL JAVA_OPTION...
#
# ELR_LEVEL is empty for a release without eligible leader replicas.
# SERVER_PROPERTIES and LOG_PROPERTIES contain the Kafka and Log4j configuration.
#
# A formatted directory is left unchanged, so a restarted container keeps its data. An emptied
# directory is formatted again, as an operator would format a new disk.
set -eu
cluster=$1 release=$2 elr=$3
shift 3

config_dir=/kafkasim
mkdir -p $config_dir
printf %s "$SERVER_PROPERTIES" >$config_dir/server.properties
printf %s "$LOG_PROPERTIES" >$config_dir/log4j2.properties
unset SERVER_PROPERTIES LOG_PROPERTIES
format_marker=/var/lib/kafkasim/formatted
# List the jars explicitly and in a fixed order, as Java's class data sharing (CDS) archive
# requires. The kafkasim/kafka image contains such an archive, which halves the startup time.
classpath=$(printf '%s:' /opt/kafka/libs/*.jar)
cds_archive=/opt/kafka/classes.jsa
[ ! -e $cds_archive ] || set -- -XX:SharedArchiveFile=$cds_archive "$@"

if [ ! -e $format_marker ]; then
	java "$@" -Dlog4j2.configurationFile=$config_dir/log4j2.properties \
		-cp "$classpath" kafka.tools.StorageTool format --ignore-formatted \
		--cluster-id "$cluster" --config $config_dir/server.properties \
		--release-version "$release" ${elr:+--feature eligible.leader.replicas.version="$elr"}
	: >$format_marker
fi
exec java "$@" -Djava.awt.headless=true -Dlog4j2.configurationFile=$config_dir/log4j2.properties \
	-cp "$classpath" kafka.Kafka $config_dir/server.properties
