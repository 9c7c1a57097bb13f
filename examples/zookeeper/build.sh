#!/bin/sh -e
# Puts ZooKeeper and the adapter into build/.
rm -rf build
mkdir -p build/jars
if [ "$ZOOKEEPER_JARS" ]; then cp "$ZOOKEEPER_JARS"/*.jar build/jars; else mvn -q dependency:copy-dependencies -DoutputDirectory=build/jars; fi
javac -proc:none -XDstringConcat=inline -cp 'build/jars/*' -d build/classes Adapter.java
