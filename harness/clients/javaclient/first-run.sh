# Runs Kafka once to create a class data sharing (CDS) archive. It halves the CPU time of every later
# start, which dominates startup time on a small host.
set -eu
jars=$(printf '%s:' /opt/kafka/libs/*.jar)
cd /tmp
cat >first.properties <<'PROPERTIES'
process.roles=broker,controller
node.id=1
controller.quorum.voters=1@127.0.0.1:9093
listeners=CLIENTS://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093
advertised.listeners=CLIENTS://127.0.0.1:9092
inter.broker.listener.name=CLIENTS
controller.listener.names=CONTROLLER
listener.security.protocol.map=CLIENTS:PLAINTEXT,CONTROLLER:PLAINTEXT
log.dirs=/tmp/first
PROPERTIES
java -cp "$jars" kafka.tools.StorageTool format --cluster-id kafkasimkafkasimkafkag --config first.properties >format.log 2>&1
# Kafka logs its startup message at INFO level.
java -XX:ArchiveClassesAtExit=/opt/kafka/classes.jsa -Dlog4j2.level=info -cp "$jars" kafka.Kafka first.properties >kafka.log 2>&1 &
for _ in $(seq 120); do
	sleep 0.5
	! grep -q 'Kafka Server started' kafka.log || break
done
kill $!
wait $! || true
[ -s /opt/kafka/classes.jsa ] || { tail -n 20 format.log kafka.log >&2; exit 1; }
rm -rf /tmp/* /opt/kafka/first-run.sh
