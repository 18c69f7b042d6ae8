<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.zab</groupId>
    <artifactId>zab-parent</artifactId>
    <version>0.19.0-SNAPSHOT</version>
  </parent>

  <artifactId>zab-micrometer</artifactId>
  <name>zab-micrometer</name>
  <description>Micrometer metrics for a zab node, its recipes, its TLS certificate and its ZooKeeper server.</description>

  <dependencies>
    <dependency>
      <groupId>io.zab</groupId>
      <artifactId>zab-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
      <version>${micrometer.version}</version>
    </dependency>
    <dependency>
      <groupId>io.zab</groupId>
      <artifactId>zab-recipes</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.zab</groupId>
      <artifactId>zab-transport-netty</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.zab</groupId>
      <artifactId>zab-zookeeper</artifactId>
      <optional>true</optional>
    </dependency>

    <dependency>
      <groupId>io.zab</groupId>
      <artifactId>zab-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
      <version>${micrometer.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <!-- Micrometer is not a named module. -->
              <Automatic-Module-Name>io.zab.micrometer</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>com.github.siom79.japicmp</groupId>
        <artifactId>japicmp-maven-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
