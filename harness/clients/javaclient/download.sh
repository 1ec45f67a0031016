# Downloads the jars of a Kafka version to /libs, and the further jars of the client program to /clients.
# They are kept apart, because the class data sharing archive is valid only if the class path starts
# with the same jars.
#
#   sh download.sh VERSION
set -eu
kafka="<groupId>org.apache.kafka</groupId><version>$1</version>"
# Kafka 4.3.1 ships with this version; 4.0 declares none.
log4j="<groupId>org.apache.logging.log4j</groupId><version>2.25.4</version>"
project="<modelVersion>4.0.0</modelVersion><groupId>kafkasim</groupId><artifactId>image</artifactId><version>1</version>"
export MAVEN_OPTS=-XX:TieredStopAtLevel=1

cat >pom.xml <<POM
<project>
  $project
  <dependencies>
    <dependency>$kafka<artifactId>kafka_2.13</artifactId></dependency>
    <dependency>$log4j<artifactId>log4j-slf4j-impl</artifactId></dependency>
    <dependency>$log4j<artifactId>log4j-core</artifactId></dependency>
    <dependency>$log4j<artifactId>log4j-api</artifactId></dependency>
  </dependencies>
</project>
POM
mvn -q -B dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory=/libs

# The Streams application uses in-memory stores, so it needs no RocksDB. The test jar of kafka-storage
# contains LocalTieredStorage.
cat >pom.xml <<POM
<project>
  $project
  <dependencies><dependency>$kafka<artifactId>connect-mirror</artifactId></dependency></dependencies>
  <build><plugins><plugin>
    <artifactId>maven-dependency-plugin</artifactId>
    <configuration><artifactItems>
      <artifactItem>$kafka<artifactId>kafka-streams</artifactId></artifactItem>
      <artifactItem>$kafka<artifactId>kafka-storage</artifactId><classifier>test</classifier></artifactItem>
    </artifactItems></configuration>
  </plugin></plugins></build>
</project>
POM
mvn -q -B dependency:copy -DoutputDirectory=/clients -Dmdep.stripVersion
mvn -q -B dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory=/clients/connect
for jar in /libs/*.jar; do
	rm -f "/clients/connect/${jar##*/}"
done
