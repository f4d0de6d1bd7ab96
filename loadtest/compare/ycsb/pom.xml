<?xml version="1.0" encoding="UTF-8"?>
<!-- Names YCSB's library and etcd's Java client. No module of Kvorum's build: loadtest/compare/run asks it for the jars. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.kvorum</groupId>
  <artifactId>compare-ycsb</artifactId>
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

  <!-- One at a time, because jetcd needs other versions of Vert.x and Netty than Kvorum's client. -->
  <profiles>
    <profile>
      <id>core</id>
      <dependencies>
        <dependency>
          <groupId>site.ycsb</groupId>
          <artifactId>core</artifactId>
          <version>0.17.0</version>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>jetcd</id>
      <dependencies>
        <dependency>
          <groupId>io.etcd</groupId>
          <artifactId>jetcd-core</artifactId>
          <version>0.8.6</version>
        </dependency>
        <!-- Without a logger jetcd complains at each start. -->
        <dependency>
          <groupId>org.slf4j</groupId>
          <artifactId>slf4j-nop</artifactId>
          <version>2.0.17</version>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
