<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.kvorum</groupId>
  <artifactId>kvorum-parent</artifactId>
  <version>0.12.0</version>
  <packaging>pom</packaging>
  <name>Kvorum parent</name>
  <description>What the modules of Kvorum share: versions, compiler checks, format and relocation</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <!-- .mvn/maven.config builds two at a time. It turns off resumed downloads, whose partial files Maven 3.8 shares between threads. -->
  <modules>
    <module>src/modules/kvorum</module>
    <module>src/modules/embedded</module>
    <module>src/modules/client</module>
    <module>src/modules/spring-boot-starter</module>
    <module>src/modules/vertx-cluster-manager</module>
  </modules>

  <properties>
    <!-- The top of the repository, which Maven finds by the directory .mvn. -->
    <kvorum.root>${maven.multiModuleProjectDirectory}</kvorum.root>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-22T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>17</maven.compiler.release>
    <!-- Most tests end before it pays to compile their code well, and none waits for a collection: a third less processor time.
         Planted bugs load the program a hundred times, and such a JVM has only 48 MB for compiled code unless told otherwise. -->
    <test.jvm>-Xms1g -Xmx1g -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m --enable-native-access=ALL-UNNAMED</test.jvm>
    <!-- The profile `coverage` sets this during the build. -->
    <coverage.agent/>
    <!-- The tests choose the collectors of their JVMs, and a JVM does not start if one of these variables names another. -->
    <surefire.excludedEnvironmentVariables>JAVA_TOOL_OPTIONS,JDK_JAVA_OPTIONS,_JAVA_OPTIONS</surefire.excludedEnvironmentVariables>
    <failsafe.excludedEnvironmentVariables>${surefire.excludedEnvironmentVariables}</failsafe.excludedEnvironmentVariables>
    <!-- Tests with these tags run in CI and in the profile `proof`. src/test/README.md explains them. -->
    <excludedGroups>medium,seeds,deploy,long,released</excludedGroups>
    <!-- Classes side by side, in processes that share nothing. Tests of nodes wait much, so three keep two cores busy. -->
    <test.forks>3</test.forks>
    <!-- The short tests of real processes mostly wait, so two run side by side. The long ones need the processors. -->
    <it.forks>2</it.forks>
    <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
    <failsafe.failIfNoSpecifiedTests>false</failsafe.failIfNoSpecifiedTests>
    <!-- The profiles `lint`, `release` and `without-tests` make the Javadoc. -->
    <maven.javadoc.skip>true</maven.javadoc.skip>

    <vertx.version>5.2.3</vertx.version>
    <!-- ClosedLoopsTest must pass with a new version: 4.2.21 aborts a JVM that closes event loops of io_uring. -->
    <netty.version>4.2.22.Final</netty.version>
    <jackson.version>2.23.1</jackson.version>
    <picocli.version>4.7.7</picocli.version>
    <logback.version>1.6.10</logback.version>
    <slf4j.version>2.0.20</slf4j.version>
    <micrometer.version>1.18.1</micrometer.version>
    <hash4j.version>0.32.0</hash4j.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <fastcsv.version>4.4.1</fastcsv.version>
    <commons-io.version>2.22.0</commons-io.version>
    <jna.version>5.19.1</jna.version>
    <!-- Not 10.28.0, which loses rows of a list that changes. -->
    <preact.version>10.27.2</preact.version>
    <uplot.version>1.6.30</uplot.version>

    <junit.version>5.14.5</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.4.1</awaitility.version>
    <archunit.version>1.5.1</archunit.version>
    <testcontainers.version>2.0.5</testcontainers.version>
    <jmh.version>1.37</jmh.version>
    <lincheck.version>3.7</lincheck.version>

    <!-- Later versions need Java 21. -->
    <error-prone.version>2.42.0</error-prone.version>
    <palantir-java-format.version>2.88.0</palantir-java-format.version>
  </properties>

  <build>
    <!-- The plugins must run on Debian 12's Maven 3.8, which the latest versions of several do not. -->
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
          <configuration>
            <propertiesEncoding>UTF-8</propertiesEncoding>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <showWarnings>true</showWarnings>
            <parameters>true</parameters>
            <compilerArgs>
              <arg>-Xlint:all,-processing,-serial,-options,-classfile</arg>
              <!-- Error Prone needs this policy, and the classes must have the same bytes without it. -->
              <arg>-XDcompilePolicy=simple</arg>
              <!-- By default the first use of each concatenation generates classes, which slows down every start and first call. -->
              <arg>-XDstringConcat=inline</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.5.6</version>
          <configuration>
            <argLine>@{coverage.agent} ${test.jvm}</argLine>
            <trimStackTrace>false</trimStackTrace>
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.5.6</version>
          <configuration>
            <argLine>@{coverage.agent} ${test.jvm}</argLine>
            <forkCount>${it.forks}</forkCount>
            <!-- The same on every file system. -->
            <runOrder>alphabetical</runOrder>
            <trimStackTrace>false</trimStackTrace>
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>integration-test</goal>
                <goal>verify</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <!-- Otherwise a second build would relocate the relocated jar of the first. -->
            <forceCreation>true</forceCreation>
            <archive>
              <manifest>
                <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
              </manifest>
              <manifestEntries>
                <Automatic-Module-Name>${module.name}</Automatic-Module-Name>
              </manifestEntries>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
          <configuration>
            <!-- Most repositories accept a version only once, so a failed build must upload nothing. -->
            <deployAtEnd>true</deployAtEnd>
          </configuration>
        </plugin>
        <!-- `mvn spotless:apply` looks the plugin up in each module. -->
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
        </plugin>
        <!-- Names, licences and addresses of the libraries that a jar holds. -->
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>license-maven-plugin</artifactId>
          <version>2.7.1</version>
          <executions>
            <execution>
              <phase>package</phase>
              <goals>
                <goal>add-third-party</goal>
              </goals>
              <configuration>
                <excludedScopes>test,provided</excludedScopes>
                <outputDirectory>${project.build.directory}/licenses</outputDirectory>
                <thirdPartyFilename>THIRD-PARTY.txt</thirdPartyFilename>
                <!-- Otherwise the list stays as it is when a version changes in this parent. -->
                <force>true</force>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
          <executions>
            <!-- One jar that runs beside any other library: all but the package ${module.name} moves below ${relocation.prefix}.
                 Strings move with the classes, and so do the names of system properties. A module turns it on by giving it a goal. -->
            <execution>
              <id>relocate</id>
              <configuration>
                <artifactSet>
                  <excludes>
                    <exclude>org.slf4j:*</exclude>
                    <exclude>ch.qos.logback:*</exclude>
                    <exclude>info.picocli:*</exclude>
                    <exclude>de.siegmar:*</exclude>
                    <exclude>org.jspecify:*</exclude>
                    <!-- No native code: the sockets and the TLS of the JDK are used. -->
                    <exclude>io.netty:*:*:linux-*</exclude>
                  </excludes>
                </artifactSet>
                <filters>
                  <!-- What the console needs of its webjars, as in the fat jar. -->
                  <filter>
                    <artifact>org.webjars.npm:*</artifact>
                    <includes>
                      <include>**/pom.properties</include>
                      <include>**/LICENSE</include>
                      <include>**/dist/preact.umd.js</include>
                      <include>**/dist/hooks.umd.js</include>
                      <include>**/dist/uPlot.iife.min.js</include>
                      <include>**/dist/uPlot.min.css</include>
                    </includes>
                  </filter>
                  <filter>
                    <artifact>*:*</artifact>
                    <excludes>
                      <exclude>module-info.class</exclude>
                      <exclude>io/kvorum/cli/**</exclude>
                      <exclude>META-INF/versions/**</exclude>
                      <!-- The console reads the versions of its webjars there. -->
                      <exclude>%regex[META-INF/maven/(?!org.webjars.npm/).*]</exclude>
                      <exclude>META-INF/native-image/**</exclude>
                      <exclude>META-INF/MANIFEST.MF</exclude>
                      <exclude>META-INF/LICENSE</exclude>
                      <exclude>META-INF/INDEX.LIST</exclude>
                      <exclude>META-INF/*.properties</exclude>
                      <exclude>META-INF/*.kotlin_module</exclude>
                      <!-- Services that the application's own libraries would load. -->
                      <exclude>META-INF/services/ch.qos.*</exclude>
                      <exclude>META-INF/services/reactor.*</exclude>
                    </excludes>
                  </filter>
                </filters>
                <relocations>
                  <!-- The first that matches counts. An exclusion would say the same, and is much slower. -->
                  <relocation>
                    <pattern>${module.name}.</pattern>
                    <shadedPattern>${module.name}.</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>io.kvorum.</pattern>
                    <shadedPattern>${relocation.prefix}.</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>io.netty.</pattern>
                    <shadedPattern>${relocation.prefix}.io.netty.</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>io.vertx.</pattern>
                    <shadedPattern>${relocation.prefix}.io.vertx.</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>com.fasterxml.</pattern>
                    <shadedPattern>${relocation.prefix}.com.fasterxml.</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>com.dynatrace.</pattern>
                    <shadedPattern>${relocation.prefix}.com.dynatrace.</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>io.micrometer.</pattern>
                    <shadedPattern>${relocation.prefix}.io.micrometer.</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>io.prometheus.</pattern>
                    <shadedPattern>${relocation.prefix}.io.prometheus.</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>org.HdrHistogram.</pattern>
                    <shadedPattern>${relocation.prefix}.org.HdrHistogram.</shadedPattern>
                  </relocation>
                  <!-- The system properties and the resources of Vert.x. -->
                  <relocation>
                    <pattern>vertx.</pattern>
                    <shadedPattern>${relocation.prefix}.vertx.</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>META-INF/vertx/</pattern>
                    <shadedPattern>META-INF/${module.name}/vertx/</shadedPattern>
                  </relocation>
                  <!-- The webjars of the console. Web frameworks would serve them as the application's own. -->
                  <relocation>
                    <pattern>META-INF/resources/webjars/</pattern>
                    <shadedPattern>META-INF/${module.name}/webjars/</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>META-INF/maven/</pattern>
                    <shadedPattern>META-INF/${module.name}/maven/</shadedPattern>
                  </relocation>
                </relocations>
                <transformers>
                  <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                  <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                    <manifestEntries>
                      <Automatic-Module-Name>${module.name}</Automatic-Module-Name>
                      <Implementation-Version>${project.version}</Implementation-Version>
                    </manifestEntries>
                  </transformer>
                  <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                    <resource>META-INF/LICENSE.txt</resource>
                  </transformer>
                  <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                    <resource>META-INF/NOTICE</resource>
                  </transformer>
                  <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                    <resource>META-INF/LICENSE</resource>
                    <file>${kvorum.root}/LICENSE</file>
                  </transformer>
                  <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                    <resource>META-INF/THIRD-PARTY.txt</resource>
                    <file>${project.build.directory}/licenses/THIRD-PARTY.txt</file>
                  </transformer>
                </transformers>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <!-- For those who depend on a module: not in `package`, so that the jar comes fast. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.4.0</version>
          <executions>
            <execution>
              <phase>verify</phase>
              <goals>
                <goal>jar-no-fork</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
          <executions>
            <execution>
              <phase>verify</phase>
              <goals>
                <goal>jar</goal>
              </goals>
              <configuration>
                <doclint>all,-missing</doclint>
                <failOnWarnings>true</failOnWarnings>
                <quiet>true</quiet>
                <!-- By the class path, as the compiler does it. -->
                <legacyMode>true</legacyMode>
                <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
              </configuration>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.7.0</version>
        <executions>
          <execution>
            <id>toolchain</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[17,)</version>
                  <message>Kvorum builds with Java 17 or newer. Point JAVA_HOME at such a JDK.</message>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>[3.8,)</version>
                </requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- For all modules from here, because Spotless sees no sources outside the directory of a pom. -->
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <inherited>false</inherited>
        <configuration>
          <java>
            <includes>
              <include>src/*/java/**/*.java</include>
              <include>src/modules/*/src/*/java/**/*.java</include>
              <include>src/examples/*/src/*/java/**/*.java</include>
            </includes>
            <!-- It also removes unused imports. -->
            <palantirJavaFormat>
              <version>${palantir-java-format.version}</version>
            </palantirJavaFormat>
            <importOrder/>
          </java>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Compiles only the edited files, and not those that use them: `mvn test -Pquick -pl :kvorum -Dtest=HistoryTest`. -->
    <profile>
      <id>quick</id>
      <properties>
        <maven.compiler.useIncrementalCompilation>false</maven.compiler.useIncrementalCompilation>
      </properties>
      <build>
        <plugins>
          <!-- Without the compiler's list of sources, the next ordinary build compiles everything. It would otherwise see no change. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-clean-plugin</artifactId>
            <executions>
              <execution>
                <id>source-list</id>
                <phase>initialize</phase>
                <goals>
                  <goal>clean</goal>
                </goals>
                <configuration>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets>
                    <fileset>
                      <directory>${project.build.directory}/maven-status</directory>
                      <includes>
                        <include>**/inputFiles.lst</include>
                      </includes>
                    </fileset>
                  </filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Format, Error Prone, warnings as errors and Javadoc: `mvn clean verify -Plint -DskipTests`. They take longer than the compiler. -->
    <profile>
      <id>lint</id>
      <properties>
        <!-- A pattern for the files that Error Prone skips. This one matches none. -->
        <lint.skipped>^</lint.skipped>
        <maven.javadoc.skip>false</maven.javadoc.skip>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <compilerArgs combine.children="append">
                  <arg>-Werror</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <!-- What JMH generates for the benchmarks is not ours to mend. -->
                  <arg>-Xplugin:ErrorProne -XepExcludedPaths:.*/generated-test-sources/.*|${lint.skipped}</arg>
                </compilerArgs>
                <annotationProcessorPaths>
                  <path>
                    <groupId>com.google.errorprone</groupId>
                    <artifactId>error_prone_core</artifactId>
                    <version>${error-prone.version}</version>
                  </path>
                </annotationProcessorPaths>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <inherited>false</inherited>
            <executions>
              <execution>
                <phase>verify</phase>
                <goals>
                  <goal>check</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Line and branch coverage, in each module's target/site/jacoco: `mvn verify -Pcoverage`. -->
    <profile>
      <id>coverage</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <version>0.8.16</version>
            <executions>
              <execution>
                <id>agent</id>
                <goals>
                  <goal>prepare-agent</goal>
                </goals>
                <configuration>
                  <propertyName>coverage.agent</propertyName>
                  <includes>
                    <include>io.kvorum.*</include>
                  </includes>
                </configuration>
              </execution>
              <execution>
                <id>report</id>
                <goals>
                  <goal>report</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>release</id>
      <properties>
        <maven.javadoc.skip>false</maven.javadoc.skip>
      </properties>
    </profile>
    <!-- Maven Central limits the size of uploads, so it gets neither the tarball nor the fat jar. -->
    <profile>
      <id>central</id>
      <properties>
        <assembly.attach>false</assembly.attach>
        <buildhelper.skipAttach>true</buildhelper.skipAttach>
      </properties>
    </profile>
    <!-- Whoever installs without the tests wants the libraries, with their Javadoc. -->
    <profile>
      <id>without-tests</id>
      <activation>
        <property>
          <name>maven.test.skip</name>
          <value>true</value>
        </property>
      </activation>
      <properties>
        <maven.javadoc.skip>false</maven.javadoc.skip>
      </properties>
    </profile>
    <!-- A test that -Dtest or -Dit.test names runs unless it is long. `proof` overrides these two, so it must follow them. -->
    <profile>
      <id>named-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <excludedGroups>long,released</excludedGroups>
      </properties>
    </profile>
    <profile>
      <id>named-integration-tests</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <properties>
        <excludedGroups>long,released</excludedGroups>
      </properties>
    </profile>
    <!-- The long proofs: `mvn verify -Pproof`. What they may take is mostly said in time, see src/test/README.md. -->
    <profile>
      <id>proof</id>
      <properties>
        <excludedGroups/>
        <!-- For minutes of the same work it pays to compile it well. -->
        <proof.jvm>-Xms1g -Xmx1g -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -XX:+UseParallelGC --enable-native-access=ALL-UNNAMED</proof.jvm>
        <it.forks>1</it.forks>
        <maven.source.skip>true</maven.source.skip>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-surefire-plugin</artifactId>
              <configuration>
                <argLine>@{coverage.agent} ${proof.jvm}</argLine>
                <systemPropertyVariables>
                  <kvorum.seed>fresh</kvorum.seed>
                  <sim.minutes>5</sim.minutes>
                  <purge.minutes>1</purge.minutes>
                  <expiry.minutes>1</expiry.minutes>
                  <clocks.minutes>1</clocks.minutes>
                  <list.minutes>1</list.minutes>
                  <watch.minutes>1</watch.minutes>
                  <mistakes.minutes>1</mistakes.minutes>
                  <damage.minutes>1</damage.minutes>
                  <move.minutes>2</move.minutes>
                  <conditional.minutes>3</conditional.minutes>
                  <locks.minutes>1</locks.minutes>
                  <rates.minutes>1</rates.minutes>
                  <ends.seeds>20</ends.seeds>
                  <fuzz.seed>fresh</fuzz.seed>
                  <fuzz.executions>1000000</fuzz.executions>
                  <fuzz.seconds>10</fuzz.seconds>
                  <kvorum.matrix.depth>2</kvorum.matrix.depth>
                </systemPropertyVariables>
              </configuration>
            </plugin>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-failsafe-plugin</artifactId>
              <configuration>
                <systemPropertyVariables>
                  <kvorum.seed>fresh</kvorum.seed>
                  <nemesis.kills>50</nemesis.kills>
                  <kvorum.matrix.depth>2</kvorum.matrix.depth>
                </systemPropertyVariables>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
  </profiles>
</project>
