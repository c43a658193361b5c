<?xml version="1.0" encoding="UTF-8"?>
<!--
  For IDEs, tests, the formatter and the linter; see CONTRIBUTING.md. It builds no jar: `make generate` does.
  The class path is the lib directory of a real Flink, which `make test-java` downloads.
-->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <groupId>dev.waterwheel</groupId>
    <artifactId>launcher</artifactId>
    <version>0</version>

    <properties>
        <flink.version>2.3.0</flink.version>
        <flink.lib>${user.home}/.cache/waterwheel/flink/${flink.version}/lib</flink.lib>
        <kafka.version>3.9.2</kafka.version>
        <!-- The jars run inside the user's Flink, whose image can have Java 11. JUnit needs 17. -->
        <maven.compiler.release>11</maven.compiler.release>
        <maven.compiler.testRelease>17</maven.compiler.testRelease>
        <maven.compiler.proc>none</maven.compiler.proc>
        <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
        <!-- e2e/storage sets these two: it has the servers that tests with the first tag need. `make test-long` runs the second. -->
        <excludedGroups>server,long</excludedGroups>
        <test.jvm/>
        <!-- e2e/suite sets this to the jars of Kafka's connector and client, with commas between. Other tests run without them. -->
        <test.connector>none</test.connector>
        <!-- The same parts of Java as flink/config/jvm.go opens. -->
        <flink.opens>
            --add-exports=java.rmi/sun.rmi.registry=ALL-UNNAMED
            --add-exports=java.base/sun.net.util=ALL-UNNAMED
            --add-exports=java.management/sun.management=ALL-UNNAMED
            --add-exports=java.security.jgss/sun.security.krb5=ALL-UNNAMED
            --add-opens=java.base/java.lang=ALL-UNNAMED
            --add-opens=java.base/java.net=ALL-UNNAMED
            --add-opens=java.base/java.io=ALL-UNNAMED
            --add-opens=java.base/java.nio=ALL-UNNAMED
            --add-opens=java.base/sun.nio.ch=ALL-UNNAMED
            --add-opens=java.base/java.lang.reflect=ALL-UNNAMED
            --add-opens=java.base/java.text=ALL-UNNAMED
            --add-opens=java.base/java.time=ALL-UNNAMED
            --add-opens=java.base/java.util=ALL-UNNAMED
            --add-opens=java.base/java.util.concurrent=ALL-UNNAMED
            --add-opens=java.base/java.util.concurrent.atomic=ALL-UNNAMED
            --add-opens=java.base/java.util.concurrent.locks=ALL-UNNAMED
        </flink.opens>
        <!-- Neither formatted nor linted. Add no file to this list. -->
        <unchecked>
            **/launcher/Again.java, **/tool/Answer.java, **/launcher/CheckSetup.java, **/launcher/CheckState.java,
            **/cluster/Cluster.java, **/jars/Download.java, **/launcher/Ended.java, **/program/Environment.java,
            **/program/Exit.java, **/launcher/ExpectStop.java, **/fence/Fence.java,
            **/launcher/Fenced.java, **/launcher/Fetching.java, **/program/Hadoop.java,
            **/fence/Heartbeat.java, **/jars/Jar.java, **/jars/JarCache.java, **/jars/JarMissing.java, **/jars/JarUnreachable.java,
            **/jars/Jars.java, **/program/JavaText.java, **/launcher/JobManager.java, **/kafka/KafkaCommits.java,
            **/kafka/KafkaLogins.java, **/kafka/KafkaSinks.java, **/jars/KeptFiles.java, **/fence/LastRun.java,
            **/launcher/Launcher.java, **/launcher/Main.java, **/submit/MainRecord.java, **/launcher/Newest.java, **/fence/OldTransactions.java,
            **/submit/Program.java, **/program/PyFlink.java, **/launcher/Python.java, **/launcher/PythonException.java,
            **/program/PythonMissing.java, **/launcher/Saved.java, **/launcher/Secrets.java,
            **/storage/Snapshots.java, **/jars/Source.java,
            **/fence/TermFiles.java, **/program/UserCode.java, **/launcher/Version.java, **/launcher/WarmUp.java,
            **/launcher/Witness.java,
            **/script/CatalogChanges.java, **/script/Cause.java, **/plan/Chains.java, **/script/Change.java, **/script/DryCatalog.java,
            **/plan/Matching.java, **/plan/Murmur3.java, **/script/Order.java, **/script/StandIn.java, **/sql/StatementException.java,
            **/plan/Uids.java, **/script/Variables.java
        </unchecked>
    </properties>

    <dependencies>
        <dependency>
            <groupId>org.apache.flink</groupId>
            <artifactId>flink-dist</artifactId>
            <version>${flink.version}</version>
            <scope>system</scope>
            <systemPath>${flink.lib}/flink-dist-${flink.version}.jar</systemPath>
        </dependency>
        <dependency>
            <groupId>org.apache.flink</groupId>
            <artifactId>flink-table-api-java-uber</artifactId>
            <version>${flink.version}</version>
            <scope>system</scope>
            <systemPath>${flink.lib}/flink-table-api-java-uber-${flink.version}.jar</systemPath>
        </dependency>
        <dependency>
            <groupId>org.apache.flink</groupId>
            <artifactId>flink-table-runtime</artifactId>
            <version>${flink.version}</version>
            <scope>system</scope>
            <systemPath>${flink.lib}/flink-table-runtime-${flink.version}.jar</systemPath>
        </dependency>
        <dependency>
            <groupId>org.apache.flink</groupId>
            <artifactId>flink-connector-files</artifactId>
            <version>${flink.version}</version>
            <scope>system</scope>
            <systemPath>${flink.lib}/flink-connector-files-${flink.version}.jar</systemPath>
        </dependency>
        <dependency>
            <groupId>org.apache.kafka</groupId>
            <artifactId>kafka-clients</artifactId>
            <version>${kafka.version}</version>
            <scope>test</scope>
            <exclusions>
                <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
            </exclusions>
        </dependency>
        <dependency>
            <groupId>org.junit.jupiter</groupId>
            <artifactId>junit-jupiter</artifactId>
            <version>6.1.3</version>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>com.tngtech.archunit</groupId>
            <artifactId>archunit</artifactId>
            <version>1.5.1</version>
            <scope>test</scope>
            <exclusions>
                <!-- It logs through the older SLF4J that Flink has. -->
                <exclusion><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></exclusion>
            </exclusions>
        </dependency>
    </dependencies>

    <build>
        <!-- Classes that were compiled against one Flink never run on another. -->
        <directory>target/${flink.version}</directory>
        <sourceDirectory>java</sourceDirectory>
        <testSourceDirectory>test</testSourceDirectory>
        <resources>
            <resource>
                <directory>java</directory>
                <excludes><exclude>**/*.java</exclude></excludes>
            </resource>
            <resource>
                <directory>sql/java</directory>
                <excludes><exclude>**/*.java</exclude></excludes>
            </resource>
        </resources>
        <testResources>
            <testResource>
                <directory>test</directory>
                <excludes><exclude>**/*.java</exclude></excludes>
            </testResource>
        </testResources>
        <plugins>
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>build-helper-maven-plugin</artifactId>
                <version>3.9.1</version>
                <executions>
                    <execution>
                        <goals><goal>add-source</goal></goals>
                        <configuration>
                            <sources><source>sql/java</source></sources>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <artifactId>maven-resources-plugin</artifactId>
                <version>3.5.0</version>
            </plugin>
            <plugin>
                <artifactId>maven-compiler-plugin</artifactId>
                <version>3.16.0</version>
            </plugin>
            <plugin>
                <artifactId>maven-surefire-plugin</artifactId>
                <version>3.7.0</version>
                <configuration>
                    <argLine>${flink.opens} -Dfile.encoding=UTF-8 -Xmx2g -XX:+UseSerialGC -XX:TieredStopAtLevel=1 ${test.jvm}</argLine>
                    <!-- Only the variable CLASSPATH, which is used without a manifest, expands the star. -->
                    <useManifestOnlyJar>false</useManifestOnlyJar>
                    <additionalClasspathElements>
                        <element>${flink.lib}/*</element>
                        <element>${test.connector}</element>
                    </additionalClasspathElements>
                    <classpathDependencyExcludes>org.apache.kafka:kafka-clients</classpathDependencyExcludes>
                    <systemPropertyVariables>
                        <kafka.client>${settings.localRepository}/org/apache/kafka/kafka-clients/${kafka.version}/kafka-clients-${kafka.version}.jar</kafka.client>
                    </systemPropertyVariables>
                    <failIfNoTests>true</failIfNoTests>
                </configuration>
            </plugin>
            <plugin>
                <groupId>com.diffplug.spotless</groupId>
                <artifactId>spotless-maven-plugin</artifactId>
                <version>3.12.0</version>
                <configuration>
                    <java>
                        <includes>
                            <include>java/**/*.java</include>
                            <include>sql/java/**/*.java</include>
                            <include>test/**/*.java</include>
                        </includes>
                        <excludes><exclude>${unchecked}</exclude></excludes>
                        <palantirJavaFormat>
                            <version>2.103.0</version>
                        </palantirJavaFormat>
                    </java>
                </configuration>
            </plugin>
            <plugin>
                <artifactId>maven-checkstyle-plugin</artifactId>
                <version>3.6.0</version>
                <configuration>
                    <configLocation>checkstyle.xml</configLocation>
                    <sourceDirectories>
                        <directory>java</directory>
                        <directory>sql/java</directory>
                        <directory>test</directory>
                    </sourceDirectories>
                    <excludes>${unchecked}</excludes>
                    <includeResources>false</includeResources>
                    <includeTestResources>false</includeTestResources>
                </configuration>
                <dependencies>
                    <dependency>
                        <groupId>com.puppycrawl.tools</groupId>
                        <artifactId>checkstyle</artifactId>
                        <version>14.6.0</version>
                    </dependency>
                </dependencies>
            </plugin>
        </plugins>
    </build>
</project>
