#!/bin/sh -e
# Puts Kafka, the adapter, the JVM's cache of their classes and the formatted data folders into build/.
rm -rf build
mkdir -p build/jars build/training
if [ "$KAFKA_JARS" ]; then cp "$KAFKA_JARS"/*.jar build/jars; else mvn -q dependency:copy-dependencies -DoutputDirectory=build/jars; fi
javac -proc:none -cp 'build/jars/*' -d build/classes ./*.java
jar cf build/jars/adapter.jar -C build/classes .

# The JVM refuses a cache unless the jars keep their order and their time. In the simulation, real files have this time.
echo "-cp $(echo build/jars/*.jar | tr ' ' :)" >build/classpath
touch -d 2020-01-01T00:00:00Z build/jars/*

cp ./*.properties jvm.options build/training
cd build/training
ln -s .. build
printf '127.0.0.%s n%s\n' 1 1 2 2 3 3 4 4 5 5 6 6 >hosts
JAVA='java @jvm.options @build/classpath -Djdk.net.hosts.file=hosts'
VOTERS=1@n1:9093:firedrill-kafka-node1A,2@n2:9093:firedrill-kafka-node2A,3@n3:9093:firedrill-kafka-node3A
for n in 1 2 3 4 5 6; do
  if [ $n -le 3 ]; then role=controller quorum=--initial-controllers=$VOTERS; else role=broker quorum=--no-initial-controllers; fi
  # Real nodes on a busy machine need the default timeouts. Any number does for the settings that a seed chooses.
  sed "s/\$N/$n/g; s/{{.*}}/2000/; /timeout/d" server.properties $role.properties >n$n.properties
  $JAVA kafka.tools.StorageTool format -t ZmlyZWRyaWxsLWthZmthIQ -c n$n.properties $quorum >/dev/null
  cp -r data$n ..
done
timeout 600 $JAVA -XX:AOTCacheOutput=build/kafka.aot Training n?.properties >../training.log 2>&1 || { tail ../training.log; exit 1; }
rm -r ../training
