<?xml version="1.0" encoding="UTF-8"?>
<!-- Names the Cassandra that is measured, and its driver. No module of Kvorum's build: loadtest/compare/run asks it for the jars. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.kvorum</groupId>
  <artifactId>compare-cassandra</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <build>
    <defaultGoal>dependency:copy-dependencies</defaultGoal>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
      </plugin>
    </plugins>
  </build>

  <!-- One at a time, because the two need different versions of the same libraries. -->
  <profiles>
    <profile>
      <id>server</id>
      <dependencies>
        <dependency>
          <groupId>org.apache.cassandra</groupId>
          <artifactId>cassandra-all</artifactId>
          <version>5.0.9</version>
        </dependency>
        <!-- Cassandra's distribution has it, for faster digests of reads. On other processors Cassandra falls back to the JDK's. -->
        <dependency>
          <groupId>software.amazon.cryptools</groupId>
          <artifactId>AmazonCorrettoCryptoProvider</artifactId>
          <version>2.2.0</version>
          <classifier>linux-x86_64</classifier>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>driver</id>
      <dependencies>
        <dependency>
          <groupId>org.apache.cassandra</groupId>
          <artifactId>java-driver-core</artifactId>
          <version>4.19.4</version>
        </dependency>
        <!-- Without a logger the driver complains at each start. -->
        <dependency>
          <groupId>org.slf4j</groupId>
          <artifactId>slf4j-nop</artifactId>
          <version>1.7.26</version>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
