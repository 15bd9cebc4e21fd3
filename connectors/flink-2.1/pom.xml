<!-- This module has what Flink 2.1 has changed, and makes the one jar with the modules of all lines. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>strom</groupId>
    <artifactId>strom-connectors</artifactId>
    <version>1-SNAPSHOT</version>
  </parent>
  <artifactId>strom-flink</artifactId>

  <dependencies>
    <dependency>
      <groupId>strom</groupId>
      <artifactId>strom-flink-1.20</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.flink</groupId>
      <artifactId>flink-table-api-java-bridge</artifactId>
      <version>${flink21.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.flink</groupId>
      <artifactId>flink-streaming-java</artifactId>
      <version>${flink21.version}</version>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>strom-flink</finalName>
    <plugins>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
